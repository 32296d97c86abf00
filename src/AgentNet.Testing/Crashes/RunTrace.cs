namespace AgentNet.Testing.Crashes;

/// <summary>Records what the attempts of one run of a scenario do, and crashes one of them.</summary>
/// <param name="crashAt">Null for a run without a crash.</param>
/// <param name="ignoresHolds">Whether a task goes on after a mistake, so that later ones are found too.</param>
/// <param name="uncrashed">The run of the same scenario without a crash.</param>
internal sealed class RunTrace(CrashPoint? crashAt, bool ignoresHolds, RunTrace? uncrashed = null)
{
    private readonly Lock _lock = new();
    private readonly List<AttemptTrace> _attempts = [];
    private readonly Dictionary<string, List<string>> _tasksByCapability = [];
    private readonly List<CrashPoint> _points = [];

    public bool IgnoresHolds => ignoresHolds;

    public bool HasCrashed { get; private set; }

    /// <summary>Whether the task is cancelled at its crash, together with its parents.</summary>
    public bool Cancels { get; init; }

    /// <summary>The task that was cancelled.</summary>
    public string? CancelledId { get; set; }

    /// <summary>Whether any task has named an undo.</summary>
    public bool HasUndo { get; set; }

    /// <summary>The places that this run has passed.</summary>
    public List<CrashPoint> Points
    {
        get
        {
            lock (_lock) return [.. _points.Distinct()];
        }
    }

    public AttemptTrace Add(RunAttempt run)
    {
        lock (_lock)
        {
            if (!_tasksByCapability.TryGetValue(run.Task.Capability, out var ids)) _tasksByCapability[run.Task.Capability] = ids = [];
            if (!ids.Contains(run.Task.Id)) ids.Add(run.Task.Id);
            _attempts.Add(new AttemptTrace(this, run.Task, ids.IndexOf(run.Task.Id) + 1));
            return _attempts[^1];
        }
    }

    public bool CrashesAt(CrashPoint point)
    {
        lock (_lock)
        {
            _points.Add(point);
            if (HasCrashed || point != crashAt) return false;
            return HasCrashed = true;
        }
    }

    /// <summary>Records a request. Returns the one of the attempt before that it repeats, or null.</summary>
    public ScriptedRequest? AddRequest(AttemptTrace attempt, ScriptedRequest request)
    {
        lock (_lock)
        {
            attempt.Requests.Enqueue(request);
            if (_attempts.FindLast(other => other != attempt && other.Request.Id == attempt.Request.Id) is not { IsReplayed: true } earlier) return null;

            // Durable code may ask the same again on purpose, but then it also does so without a crash.
            var expected = uncrashed?.CountRequests(request.Hash) ?? 0;
            if (request.IsStored && (expected == 0 || CountRequests(request.Hash) <= expected)) return null;

            var first = earlier.Requests.FirstOrDefault(sent => sent.Hash == request.Hash && !sent.WasRepeated && sent.Step is not { Outcome: not null });
            first?.WasRepeated = true;
            request.IsRepetition = first is not null;
            return first;
        }
    }

    public List<Mistake> FindMistakes()
    {
        List<AttemptTrace> attempts;
        lock (_lock) attempts = [.. _attempts];

        var mistakes = new List<Mistake>();
        foreach (var task in attempts.GroupBy(attempt => attempt.Request.Id))
        {
            AttemptTrace? earlier = null;
            foreach (var attempt in task)
            {
                mistakes.AddRange(attempt.FindMistakes(earlier));
                earlier = attempt;
            }
        }

        return mistakes;
    }

    private int CountRequests(string hash) => _attempts.Sum(attempt => attempt.Requests.Count(request => request.Hash == hash));
}
