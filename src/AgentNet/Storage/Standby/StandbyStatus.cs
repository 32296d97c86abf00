using AgentNet.Messages;

namespace AgentNet.Storage.Standby;

/// <summary>How far the standby is behind, as one of the two servers sees it.</summary>
/// <param name="Server">The server that was asked: "primary", "standby", or "promoted" until the take-over has finished.</param>
internal sealed record StandbyStatus(string Server, string? Slot, double? LeaseMs)
{
    /// <summary>On the standby, the age of the last heartbeat. On the primary, how long the standby took to confirm a new one.</summary>
    public double? LagMs { get; init; }

    /// <summary>The part of the log that the standby lacks. Only the primary knows it.</summary>
    public long? LagBytes { get; init; }

    /// <summary>The standby has all writes that were confirmed before this time.</summary>
    public DateTimeOffset? CompleteUntil { get; init; }

    /// <summary>Null if the standby is ready for a take-over.</summary>
    public Problem? Problem { get; init; }
}
