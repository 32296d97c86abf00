using AgentNet.Messages;

namespace AgentNet;

/// <summary>Thrown by an agent that cannot do a task now, for example because a service allows no more requests. The task starts again after the delay, which does not count as a retry.</summary>
public sealed class TaskPostponedException(TimeSpan delay, string reason) : Exception(reason)
{
    /// <summary>The error code of a postponed attempt.</summary>
    public const string Code = "postponed";

    public TimeSpan Delay { get; } = delay;

    /// <summary>If this is set, the coordinator chooses the time.</summary>
    internal ModelWait? ModelWait { get; init; }
}
