using AgentNet.Messages;
using AgentNet.Tasks.Waits;

namespace AgentNet.Durable.Operations;

/// <summary>A wait for a time or a signal. It ends only when the code has received all other outcomes, and lets the task sleep.</summary>
internal abstract class WaitOperation(OperationKind kind, string name, string identity) : Operation(kind, name, identity)
{
    public override bool IsWorking => false;

    /// <summary>The time at which it ends at the latest.</summary>
    public long Until => Record!.Begun.Until;

    /// <summary>Returns the name under which versions without a history keep the end of this wait.</summary>
    public abstract string UntilSlotOf(string slot);

    public sealed override Task<Outcome?> WorkAsync() => Task.FromResult<Outcome?>(null);

    /// <summary>Limits a time to the longest wait, which also stands for <see cref="Timeout.InfiniteTimeSpan"/>.</summary>
    public static TimeSpan Limit(TimeSpan time) => time == Timeout.InfiniteTimeSpan
        ? SignalRules.LongestWait
        : TimeSpan.FromTicks(Math.Clamp(time.Ticks, -SignalRules.LongestWait.Ticks, SignalRules.LongestWait.Ticks));
}
