using AgentNet.Messages;

namespace AgentNet.Node.Diagnosis;

/// <summary>The coordinator's counts at one moment. The difference between two samples is a rate.</summary>
internal sealed record WorkSample(DateTimeOffset At, long Completed, long Failed, long Queued, long Running, IReadOnlyDictionary<string, (long Completed, long Failed)> Capabilities)
{
    /// <summary>The <see cref="WorkStatistics.Rated"/> tasks among those of each capability.</summary>
    public IReadOnlyDictionary<string, (long Completed, long Failed)> Rated { get; init; } = Capabilities;

    public static WorkSample Of(DateTimeOffset now, Statistics statistics) => new(
        now,
        statistics.Totals.Completed,
        statistics.Totals.Failed + statistics.Totals.TimedOut,
        statistics.Capabilities.Sum(work => work.Queued - work.WaitingQueued),
        statistics.Capabilities.Sum(work => work.Running - work.WaitingRunning),
        statistics.Capabilities.ToDictionary(work => work.Name, work => (work.Completed, work.Failed)))
    {
        Rated = statistics.Capabilities.ToDictionary(work => work.Name, work => work.Rated),
    };

    public double RateSince(WorkSample before, Func<WorkSample, long> count) =>
        At > before.At ? Math.Max(0, count(this) - count(before)) / (At - before.At).TotalSeconds : 0;
}
