using AgentNet.Gateway.Http;

namespace AgentNet.Gateway.Tasks;

/// <summary>Statistics of all tasks. Counts begin with the network, latencies and rates with the coordinator.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record StatisticsResource(
    long Epoch, string Coordinator, DateTimeOffset? StartedAt,
    TaskTotalsResource Tasks, double SuccessRate, double EndedPerSecond, long Open, long MaxOpen,
    LatencyResource? EndToEnd, LatencyResource? Execution, IReadOnlyList<WorkResource> Agents, IReadOnlyList<WorkResource> Capabilities, long StoreBytes)
{
    /// <summary>The nodes that get no new tasks until they are restarted.</summary>
    public IReadOnlyList<string> DrainedNodes { get; init; } = [];

    public static StatisticsResource Of(Statistics from, long storeBytes)
    {
        var totals = from.Totals;
        var tasks = new TaskTotalsResource(
            totals.Submitted, from.Pending, from.Waiting, from.Assigned, from.InProgress,
            totals.Completed, totals.Failed, totals.TimedOut, totals.Cancelled, totals.Retried, totals.LateResults) { Sleeping = from.Sleeping };
        var failed = totals.Failed + totals.TimedOut;
        return new StatisticsResource(
            from.Epoch, from.Node, from.StartedAt.ToTime(),
            tasks, totals.Completed + failed == 0 ? 1 : totals.Completed / (double)(totals.Completed + failed), from.EndedPerSecond,
            from.Pending + from.Waiting + from.Assigned + from.InProgress + from.Sleeping, from.MaxOpen,
            LatencyResource.Of(from.EndToEnd), LatencyResource.Of(from.Execution),
            [.. from.Agents.Select(WorkResource.Of)], [.. from.Capabilities.Select(WorkResource.Of)], storeBytes) { DrainedNodes = from.DrainedNodes };
    }
}

[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record TaskTotalsResource(
    long Total, long Pending, long Waiting, long Assigned, long InProgress,
    long Completed, long Failed, long TimedOut, long Cancelled, long Retried, long LateResults)
{
    /// <summary>Tasks that wait for a time or a signal. They are not in the other numbers of open tasks.</summary>
    public long Sleeping { get; init; }
}

/// <summary>Percentiles in milliseconds.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record LatencyResource(long Count, double P50, double P95, double P99, double Max)
{
    public static LatencyResource? Of(Latency? latency) =>
        latency is null or { Count: 0 } ? null : new(latency.Count, latency.P50, latency.P95, latency.P99, latency.Max);
}

/// <summary>Statistics of one pool of agents, or of one capability.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record WorkResource(string Name, long Running, long Queued, long Completed, long Failed, LatencyResource? Execution)
{
    /// <summary>How many of the running tasks wait for an answer, or for a sub-task that sleeps.</summary>
    public long WaitingRunning { get; init; }

    /// <summary>How many of the queued tasks wait for an answer or for other tasks, and not for an agent.</summary>
    public long WaitingQueued { get; init; }

    public static WorkResource Of(WorkStatistics work) =>
        new(work.Name, work.Running, work.Queued, work.Completed, work.Failed, LatencyResource.Of(work.Execution))
        {
            WaitingRunning = work.WaitingRunning, WaitingQueued = work.WaitingQueued,
        };
}
