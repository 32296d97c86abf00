namespace AgentNet.Storage.Standby;

/// <summary>What one PostgreSQL server knows about the standby of its store.</summary>
/// <param name="Slot">The replication slot of the standby. It stays after `agentnet standby disable`, so that nodes never start there by accident.</param>
/// <param name="Lease">How long nodes work without a confirmation from the standby. Null if they need none.</param>
/// <param name="IsDisabled">Set before the lease is removed, so that the standby refuses a take-over before any node stops renewing.</param>
/// <param name="Heartbeat">This server has all writes that were confirmed before this time, by the clock of the primary.</param>
/// <param name="OwnSlot">The slot through which this server follows another one, or did until its promotion.</param>
/// <param name="Now">The time on this server.</param>
internal sealed record StandbyState(
    string? Slot, TimeSpan? Lease, bool IsDisabled, DateTimeOffset? Heartbeat, string OwnSlot, bool IsInRecovery, DateTimeOffset Now)
{
    public bool IsEnabled => Lease is not null && !IsDisabled;

    /// <summary>Whether this server is the standby, promoted or not, and has not taken over.</summary>
    public bool IsStandby => Slot == OwnSlot;
}
