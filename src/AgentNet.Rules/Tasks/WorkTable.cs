using AgentNet.Messages;

namespace AgentNet.Tasks;

/// <summary>Counts tasks by a name, which is that of their capability or of their agent.</summary>
internal sealed class WorkTable
{
    // The lists of agents and of capabilities must fit one frame together.
    private const int MaxRows = 10_000;

    private readonly Dictionary<string, Row> _rows = [];

    /// <param name="runTime">In milliseconds, if the task is one of <see cref="WorkStatistics.Rated"/>.</param>
    public void Count(string name, bool isCompleted, long? runTime)
    {
        if (!_rows.TryGetValue(name, out var row))
        {
            if (_rows.Count == 2 * MaxRows) RemoveRarest();
            _rows[name] = row = new Row();
        }

        if (isCompleted) row.Completed++;
        else row.Failed++;
        if (runTime is not { } milliseconds) return;

        if (isCompleted) row.RatedCompleted++;
        else row.RatedFailed++;
        (row.Execution ??= new LatencyHistogram()).Add(milliseconds);
    }

    /// <param name="awake">The number of open tasks of each kind that do not sleep.</param>
    public IEnumerable<WorkStatistics> Summarize(IReadOnlyDictionary<WorkKind, int> awake, Func<WorkKind, string?> nameOf)
    {
        var all = _rows.ToDictionary(row => row.Key, row => row.Value.Describe(row.Key));
        foreach (var (kind, count) in awake)
        {
            if (nameOf(kind) is not { Length: > 0 } name) continue;
            if (!all.TryGetValue(name, out var work)) all[name] = work = new Row().Describe(name);

            var waiting = kind.IsWaiting ? count : 0;
            if (kind.Agent is null) (work.Queued, work.WaitingQueued) = (work.Queued + count, work.WaitingQueued + waiting);
            else (work.Running, work.WaitingRunning) = (work.Running + count, work.WaitingRunning + waiting);
        }

        return all.Values.OrderByDescending(work => work.Running + work.Queued).Take(MaxRows).OrderBy(work => work.Name, StringComparer.Ordinal);
    }

    public IEnumerable<EndedCount> Save() => _rows.OrderBy(row => row.Key, StringComparer.Ordinal)
        .Select(row => new EndedCount { Name = row.Key, Completed = row.Value.Completed, Failed = row.Value.Failed });

    public void Restore(IEnumerable<EndedCount> counts)
    {
        foreach (var count in counts) _rows[count.Name] = new Row { Completed = count.Completed, Failed = count.Failed };
    }

    /// <summary>Workers may take a new name at each start. The order uses only what a snapshot keeps, so a replay removes the same rows.</summary>
    private void RemoveRarest()
    {
        var rarest = _rows.OrderBy(row => row.Value.Completed + row.Value.Failed).ThenBy(row => row.Key, StringComparer.Ordinal).Take(MaxRows).ToList();
        foreach (var (name, _) in rarest) _rows.Remove(name);
    }

    private sealed class Row
    {
        public long Completed { get; set; }

        public long Failed { get; set; }

        public long RatedCompleted { get; set; }

        public long RatedFailed { get; set; }

        public LatencyHistogram? Execution { get; set; }

        public WorkStatistics Describe(string name) => new()
        {
            Name = name,
            Completed = Completed,
            Failed = Failed,
            RatedCompleted = RatedCompleted,
            RatedFailed = RatedFailed,
            Execution = Execution?.Summarize() ?? new Latency(),
        };
    }
}
