using AgentNet.Messages;

namespace AgentNet.Tasks;

/// <summary>
/// Tracks the coordinator's clock by the times in its turns. The clocks of two nodes can differ by minutes, and durations
/// must stay correct when another node takes over.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class CoordinatorClock(TimeProvider clock)
{
    // At first the coordinator sends earlier turns, whose times are in the past.
    private static readonly TimeSpan TimeToCatchUp = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private long? _followingSince;
    private long? _bootTime;

    /// <summary>Reads the time of a turn that has just arrived.</summary>
    public void Read(Turn turn)
    {
        var now = clock.GetTimestamp();
        lock (_lock)
        {
            _followingSince ??= now;
            if (clock.GetElapsedTime(_followingSince.Value, now) < TimeToCatchUp || turn.Events.Count == 0) return;

            // The turn that arrived fastest gives the best estimate, until another node's clock counts.
            var bootTime = turn.Events[^1].At - UptimeAt(now);
            var isNewClock = turn.Events.Any(happened => happened.CoordinatorStarted is not null);
            _bootTime = isNewClock ? bootTime : Math.Max(bootTime, _bootTime ?? bootTime);
        }
    }

    /// <summary>Discards the estimate, since another coordinator may have started in turns that this node has skipped.</summary>
    internal void Reset()
    {
        lock (_lock) _followingSince = _bootTime = null;
    }

    /// <summary>Returns how far this node's clock is ahead of the coordinator's, in milliseconds, or null if unknown.</summary>
    public long? GetDifference()
    {
        lock (_lock) return clock.GetUtcNow().ToUnixTimeMilliseconds() - UptimeAt(clock.GetTimestamp()) - _bootTime;
    }

    private long UptimeAt(long timestamp) => (long)clock.GetElapsedTime(0, timestamp).TotalMilliseconds;
}
