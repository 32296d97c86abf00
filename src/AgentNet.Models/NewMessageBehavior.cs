namespace AgentNet;

/// <summary>What happens when a message arrives in a thread while the agent still answers an earlier one.</summary>
public enum NewMessageBehavior
{
    /// <summary>The message waits until the answer is complete.</summary>
    Queue,

    /// <summary>The answer is stopped, and the agent answers both messages together.</summary>
    Replace,

    /// <summary>The model gets the message with its next request, after a call of a tool. If there is no such request, the message waits.</summary>
    Steer,
}
