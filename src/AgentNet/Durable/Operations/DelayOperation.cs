using System.Globalization;
using AgentNet.Durable.Recording;
using AgentNet.Messages;

namespace AgentNet.Durable.Operations;

/// <summary>A wait for a time. It is recognized by its name, or else by its length.</summary>
internal sealed class DelayOperation : WaitOperation
{
    public DelayOperation(TimeSpan time, string name, DateTimeOffset now)
        : base(OperationKind.Delay, name, name == "" ? Limit(time).ToString("c") : "") => Begun.Until = (now + Limit(time)).ToUnixTimeMilliseconds();

    /// <summary>Returns the length of a delay without a name.</summary>
    public static TimeSpan LengthOf(OperationBegun delay) => TimeSpan.Parse(delay.Identity, CultureInfo.InvariantCulture);

    public override string SlotOf(int count) => Slots.OfStep($"delay {count}");

    public override string UntilSlotOf(string slot) => slot;

    public override Task<Outcome> RecallAsync(OperationEnded end) => Task.FromResult(Outcome.Of(null));

    public override Task<Outcome?> TakeAsync() => Task.FromResult<Outcome?>(Outcome.Of(null));
}
