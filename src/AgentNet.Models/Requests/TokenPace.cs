namespace AgentNet.Models.Requests;

/// <summary>How long tokens gather before they are passed on. That grows with the answers that each core has to stream.</summary>
internal sealed class TokenPace(int cores)
{
    private const int FreeStreamsPerCore = 2;

    private static readonly TimeSpan PeriodPerStream = TimeSpan.FromMilliseconds(6);

    // With the slack of timers, no token waits longer than 100 ms.
    private static readonly TimeSpan MaxPeriod = TimeSpan.FromMilliseconds(90);

    private int _streams;

    /// <summary>All nodes of a process share its cores.</summary>
    public static TokenPace OfProcess { get; } = new(Environment.ProcessorCount);

    public TimeSpan Period => PeriodPerStream * Math.Clamp(((double)_streams / cores) - FreeStreamsPerCore, 0, MaxPeriod / PeriodPerStream);

    public void AddStreams(int count) => Interlocked.Add(ref _streams, count);
}
