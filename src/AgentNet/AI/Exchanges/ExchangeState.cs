namespace AgentNet.Exchanges;

/// <summary>How far the answer to a message is.</summary>
public enum ExchangeState
{
    /// <summary>The agent answers, or the message waits for its turn.</summary>
    Running,

    /// <summary>The answer waits for a user, a time or a signal. Later messages are answered meanwhile.</summary>
    Paused,

    Completed,

    /// <summary>The task was cancelled, or a later message has replaced it.</summary>
    Stopped,

    Failed,
}
