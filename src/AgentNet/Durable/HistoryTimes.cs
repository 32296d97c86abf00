namespace AgentNet.Durable;

/// <summary>The times by which a history judges its code. Only tests change them.</summary>
internal sealed record HistoryTimes
{
    /// <summary>Shorter delays are not worth a new attempt.</summary>
    public TimeSpan LongestWaitInPlace { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Operations that the code begins together begin within this time.</summary>
    public TimeSpan QuietAfterBegin { get; init; } = TimeSpan.FromMilliseconds(50);

    /// <summary>After an answer in a conversation, a team begins its next request within this time. The chat and later messages wait for the sleep.</summary>
    public TimeSpan QuietAfterAnswer { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>After an outcome that nothing has followed, the code may be awaiting something that the history cannot see.</summary>
    public TimeSpan QuietAfterOutcome { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>How long a thread in the code keeps the next outcome waiting. Code that computes for longer must not stop its parallel branches.</summary>
    public TimeSpan MaxExclusiveTime { get; init; } = TimeSpan.FromMilliseconds(250);

    /// <summary>How long a method may take to end after a wait has thrown. The exception may never reach it, if a listener has begun the wait.</summary>
    public TimeSpan UnwindTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>How long a replay waits for an operation that the code had begun before, in addition to twice the time that it took then.</summary>
    public TimeSpan ReplayTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>How long a call that seems to have changed waits before its task is held. A slower branch may still make the earlier call.</summary>
    public TimeSpan HoldDelay { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>Entries on which nothing depends are written after this time, unless the task ends before.</summary>
    public TimeSpan WriteDelay { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>How often a task that is awake looks for its signals, in case it has missed the news of one.</summary>
    public TimeSpan PollInterval { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>How long a step with an undo may go on after a cancel, before its token is cancelled.</summary>
    public TimeSpan StopGrace { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Measures these times in a test network, where they pass without moving the clock of the tasks. Null on a real node.</summary>
    public TimeProvider? TestClock { get; init; }
}
