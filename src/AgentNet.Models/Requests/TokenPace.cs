namespace AgentNet.Models.Requests;

/// <summary>How long tokens gather before they are passed on. That grows with the answers that each core has to stream.</summary>
internal sealed class TokenPace(int cores)
{
    private const int FreeStreamsPerCore = 2;

    private static readonly TimeSpan PeriodPerStream = TimeSpan.FromMilliseconds(6);

    // With the slack of timers, no token waits longer than 100 ms.
    private static readonly TimeSpan MaxPeriod = TimeSpan.FromMilliseconds(90);

    private readonly Lock _lock = new();
    private int _streams;
    private long _wakeAt;

    /// <summary>All nodes of a process share its cores.</summary>
    public static TokenPace OfProcess { get; } = new(Environment.ProcessorCount);

    public TimeSpan Period => PeriodPerStream * Math.Clamp(((double)_streams / cores) - FreeStreamsPerCore, 0, MaxPeriod / PeriodPerStream);

    public void AddStreams(int count) => Interlocked.Add(ref _streams, count);

    /// <summary>
    /// Shortens a delay, so that it ends with those of other streams. They then share one wake-up of the threads, and one message to each node that
    /// reads them.
    /// </summary>
    public TimeSpan Align(TimeSpan delay, TimeProvider clock)
    {
        lock (_lock)
        {
            var now = clock.GetTimestamp();
            if (_wakeAt > now) return TimeSpan.FromTicks(Math.Min(delay.Ticks, clock.GetElapsedTime(now, _wakeAt).Ticks));

            _wakeAt = now + (long)(delay.TotalSeconds * clock.TimestampFrequency);
            return delay;
        }
    }
}
