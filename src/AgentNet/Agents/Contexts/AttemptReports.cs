using AgentNet.Messages;

namespace AgentNet.Agents.Contexts;

/// <summary>Where a running attempt reports its progress and the parts of its result.</summary>
internal sealed record AttemptReports(Action<Progress> Progress, Action<Payload> Part)
{
    /// <summary>The node of the attempt and the version of its program. Empty in a test network.</summary>
    public (string Id, string Version) Node { get; init; } = ("", "");

    // Real time, since it only decides how messages are bundled.
    public PendingSteps Steps { get; } = new(TimeProvider.System);
}
