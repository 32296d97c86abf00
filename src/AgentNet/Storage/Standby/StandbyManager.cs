using System.Diagnostics;
using AgentNet.Messages;

namespace AgentNet.Storage.Standby;

/// <summary>Does the work of `agentnet standby`. It needs one PostgreSQL server and no node, and an interrupted operation can be repeated.</summary>
internal sealed class StandbyManager(Database database, CancellationToken cancellationToken)
{
    public static readonly TimeSpan MinLease = TimeSpan.FromSeconds(10);
    public static readonly TimeSpan MaxLease = TimeSpan.FromHours(1);

    // The clocks of two machines need not agree, but one may run a little faster.
    private const double ClockTolerance = 1.02;

    private static readonly TimeSpan ConfirmTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    private readonly StandbyStore _store = new(database);

    public StandbyStatus GetStatus(TimeSpan maxLag)
    {
        var state = Read();
        var status = new StandbyStatus(state.IsInRecovery ? "standby" : state.IsStandby ? "promoted" : "primary", state.Slot, state.Lease?.TotalMilliseconds);
        if (!state.IsEnabled) return status with { Problem = Disabled().Problem };
        if (state.IsStandby)
        {
            status = AddHeartbeat(status, state, maxLag);
            return status with { Problem = FindBlockedWrites()?.Problem ?? status.Problem };
        }

        if (state.IsInRecovery) return status with { Problem = NotStandby(state).Problem };

        var lag = MeasureLag(state.Slot!, maxLag, out var position);
        return status with
        {
            LagMs = lag is { } time ? Math.Ceiling(time.TotalMilliseconds) : null,
            LagBytes = position?.Written - position?.Confirmed,
            CompleteUntil = lag is null ? null : state.Now,
            Problem = position is null ? SlotMissing(state).Problem : lag is null ? Silent(state.Slot!).Problem : null,
        };
    }

    /// <summary>Makes all nodes depend on the confirmations of the standby that uses a slot.</summary>
    public void Enable(string slot, TimeSpan lease)
    {
        var state = Read();
        if (state.IsInRecovery || state.IsStandby) throw NotPrimary();
        if (_store.Probe(slot) is null)
            throw new AgentNetException("invalid-request", $"PostgreSQL has no physical replication slot '{slot}'. Name the primary_slot_name of the standby.");
        if (slot == state.OwnSlot)
            throw new AgentNetException("invalid-request", $"This server has used the slot '{slot}' as a standby. Give the slot of each region its own name.");
        if (!WaitUntil(() => !_store.HasEarlierNodes(), ConfirmTimeout))
            throw new AgentNetException("update-unfinished", "Some nodes are starting, or run a release that ignores the lease. Update them, and try again.");
        if (!IsFollowing(slot))
            throw new AgentNetException("standby-behind", $"No standby confirms writes through the slot '{slot}'. Start it, and wait until it has caught up.");

        // With a shorter lease, a take-over would not wait for nodes that still have the longer one.
        var isRepeated = state.IsEnabled && state.Slot == slot && state.Lease == lease;
        if (!isRepeated && !_store.TryAddLease(slot, lease))
            throw new AgentNetException("standby-enabled", "The cluster has a lease already. To change it, run `agentnet standby disable` first.");

        // Running nodes find the lease at their next reading.
        Pause(LeaseKeeper.IntervalWithoutLease);
        if (!IsFollowing(slot)) throw Silent(slot);
    }

    /// <param name="isForced">Whether the operator guarantees that the other region does not work, and will not take over.</param>
    public void Disable(bool isForced)
    {
        var state = Read();
        if (state.IsInRecovery || (state.IsStandby && !isForced)) throw NotPrimary();
        if (state.IsStandby && FindBlockedWrites() is { } blocked) throw blocked;
        if (state.IsStandby) _store.Activate(state.Slot!);
        if (state.IsStandby || state.Lease is null) return;

        if (!isForced && !IsFollowing(state.Slot!)) throw Silent(state.Slot!);
        _store.MarkDisabled();
        if (!isForced && !IsFollowing(state.Slot!)) throw Silent(state.Slot!);
        _store.RemoveLease();
    }

    /// <summary>Promotes the standby, waits until the nodes of the other region have ended, and opens the store to those of this one.</summary>
    /// <param name="isForced">Whether to take over from nodes that still work, and lose their last writes.</param>
    /// <param name="onPromoted">Receives the time that is left to wait.</param>
    /// <returns>The time before which no confirmed write was lost.</returns>
    public DateTimeOffset? TakeOver(bool isForced, Action<TimeSpan> onPromoted)
    {
        var state = ReadStandby();
        if (FindBlockedWrites() is { } blocked) throw blocked;
        if (state.IsInRecovery)
        {
            if (!isForced && _store.IsReceiving() && WaitUntil(() => _store.Read().Heartbeat != state.Heartbeat, 4 * LeaseKeeper.RenewInterval))
            {
                throw new AgentNetException(
                    "region-active",
                    "The other region still sends heartbeats. Stop its nodes first, which loses nothing. Or add --force, and lose its last writes.");
            }

            _store.Promote();
            WaitUntil(() => !_store.IsInRecovery(), TimeSpan.MaxValue);

            // The promotion has applied the rest of the log, which may have changed the lease.
            state = ReadStandby();
        }

        // A promoted server confirms nothing, so every lease began before this moment.
        var wait = (state.Lease!.Value + LeaseKeeper.ExitTimeout) * ClockTolerance;
        onPromoted(wait);
        Pause(wait);
        _store.Activate(state.Slot!);
        return state.Heartbeat;
    }

    private static StandbyStatus AddHeartbeat(StandbyStatus status, StandbyState state, TimeSpan maxLag)
    {
        var lag = state.Now - state.Heartbeat!.Value;
        var problem = !state.IsInRecovery ? "The standby was promoted, and its nodes still wait. Finish with: agentnet standby take-over"
            : lag > maxLag ? $"The last heartbeat is {lag.TotalSeconds:0.0} s old. If the other region is lost, run: agentnet standby take-over"
            : null;
        return status with
        {
            LagMs = Math.Max(0, Math.Ceiling(lag.TotalMilliseconds)),
            CompleteUntil = state.Heartbeat,
            Problem = problem is null ? null : new Problem("standby-behind", problem),
        };
    }

    private static AgentNetException Disabled() => new(
        "standby-disabled", "The cluster has no lease, so a take-over could not stop it. In the active region, run: agentnet standby enable SLOT");

    private static AgentNetException Silent(string slot) => new(
        "standby-behind",
        $"The standby '{slot}' confirms no writes in time, and nodes need that for their lease. Start it, or repair the connection. "
        + "Only if it has not taken over and will not, continue without it: agentnet standby disable --force");

    // A promoted standby that has forgotten its slot looks like a primary that has lost the slot in a failover. A take-over there would make two networks.
    private static AgentNetException SlotMissing(StandbyState state) => new(
        "standby-wrong-server",
        $"This server is a primary without the slot '{state.Slot}'. If it is the promoted standby, set its primary_slot_name to '{state.Slot}' again, and take "
        + "over. If a failover in the active region has lost the slot, copy the standby again with it.");

    private static AgentNetException NotPrimary() => new("standby-wrong-server", "AgentNet:Database names a standby. Run this command in the active region.");

    private static AgentNetException NotStandby(StandbyState state) => new(
        "standby-wrong-server",
        state.IsInRecovery
            ? $"This standby does not renew the lease. Set AgentNet:Database to the one whose primary_slot_name is '{state.Slot}'."
            : "AgentNet:Database names a primary, or a standby that has taken over already. Run this command in the region that stands by.");

    private AgentNetException? FindBlockedWrites() => _store.FindMissingStandbys() is not { } names ? null : new(
        "standby-cannot-write",
        $"This server has synchronous_standby_names = '{names}', and no such server follows it. After a take-over, every write would wait. "
        + "Run this on it as a superuser: ALTER SYSTEM SET synchronous_standby_names = ''; and then: SELECT pg_reload_conf();");

    private StandbyState Read()
    {
        if (!database.IsPostgres)
            throw new AgentNetException("invalid-setting", "A standby needs PostgreSQL. Name the server of this region with --config or AgentNet:Database.");
        return database.Schema.HasStore ? _store.Read() : throw new AgentNetException(
            "store-unavailable",
            $"The schema '{database.Schema.Name}' has no store. Start a node first, or check AgentNet:Database and AgentNet:DatabaseSchema.");
    }

    private StandbyState ReadStandby() => Read() switch
    {
        { IsStandby: true, IsEnabled: true } state => state,
        { IsEnabled: false } and ({ IsStandby: true } or { IsInRecovery: true }) => throw Disabled(),
        { IsInRecovery: false, IsEnabled: true } state when !_store.HasSlot(state.Slot!) => throw SlotMissing(state),
        var state => throw NotStandby(state),
    };

    private bool IsFollowing(string slot) => MeasureLag(slot, ConfirmTimeout, out _) is not null;

    /// <summary>Returns how long the standby takes to confirm all writes so far and a new one, or null if it takes too long.</summary>
    private TimeSpan? MeasureLag(string slot, TimeSpan timeout, out SlotPosition? before)
    {
        var first = before = _store.Probe(slot);
        var clock = Stopwatch.StartNew();
        return first is not null && WaitUntil(() => _store.Probe(slot)?.Confirms(first) == true, timeout) ? clock.Elapsed : null;
    }

    private bool WaitUntil(Func<bool> holds, TimeSpan timeout)
    {
        for (var clock = Stopwatch.StartNew(); !holds(); Pause(PollInterval))
        {
            if (clock.Elapsed > timeout) return false;
        }

        return true;
    }

    private void Pause(TimeSpan time)
    {
        cancellationToken.WaitHandle.WaitOne(time);
        cancellationToken.ThrowIfCancellationRequested();
    }
}
