using AgentNet.Messages;

namespace AgentNet.Caps;

/// <summary>The caps on new tasks. For each key they keep until when its newest tasks count, so no burst fits around the end of a minute.</summary>
internal sealed class RateCaps(IReadOnlyDictionary<string, CapOptions> options)
{
    private const int FewKeys = 1000;

    private readonly Cap[] _caps = Cap.Select(options, cap => cap.Tasks is not null);
    private readonly Dictionary<(string Cap, string Key), Queue<long>> _ends = [];
    private int _keysAtNextCleanup = FewKeys;

    public bool IsEmpty => _caps.Length == 0;

    /// <summary>Refuses new tasks that exceed a cap.</summary>
    public Problem? Check(IReadOnlyCollection<TaskRequest> added, WorkOrigin? origin, long now)
    {
        foreach (var cap in _caps.Where(cap => cap.Options.AtLimit == Cap.Refuse))
        {
            var max = cap.Options.Tasks!.Value;
            foreach (var (key, count) in added.Select(task => cap.FindKey(task, origin)).OfType<string>().CountBy(key => key))
            {
                var limit = $"The limit '{cap.Name}' allows {max} {(max == 1 ? "request" : "requests")} each {cap.Options.Per}.";
                if (count > max) return new Problem(Problem.RateLimited, $"{limit} Send fewer at once.");
                if (!_ends.TryGetValue((cap.Name, key), out var ends) || ends.Count + count <= max) continue;
                if (ends.ElementAt(ends.Count + count - max - 1) is var free && free > now)
                    return new Problem(Problem.RateLimited, $"{limit} {RetryAdvice.Write(free, now)}");
            }
        }

        return null;
    }

    /// <summary>Counts an accepted task. Returns the time from which it may start, or 0 if it may start at once.</summary>
    public long Count(TaskInfo task, long now)
    {
        if (_ends.Count >= _keysAtNextCleanup) RemoveIdle(now);

        var startAt = now;
        foreach (var cap in _caps)
        {
            if (cap.FindKey(task) is not { } key) continue;
            if (!_ends.TryGetValue((cap.Name, key), out var ends)) _ends[(cap.Name, key)] = ends = [];

            var turn = now;
            while (ends.TryPeek(out var oldest) && (oldest <= now || ends.Count >= cap.Options.Tasks))
                if (ends.Dequeue() > turn && cap.Options.AtLimit == Cap.Wait) turn = oldest;
            ends.Enqueue(cap.EndOf(turn));
            startAt = Math.Max(startAt, turn);
        }

        return startAt > now ? startAt : 0;
    }

    public string? Explain(TaskInfo task, long now) =>
        task is { AttemptCount: 0, AsleepSince: 0 } && task.RetryAt > now
        && Array.Find(_caps, cap => cap.Options.AtLimit == Cap.Wait && cap.FindKey(task) is not null) is { } full
            ? $"The quota '{full.Name}' allows {full.Options.Tasks} {(full.Options.Tasks == 1 ? "task" : "tasks")} each {full.Options.Per}. "
                + $"To allow more, raise AgentNet:Caps:{full.Name}:Tasks."
            : null;

    public Rates ToSnapshot() => new() { Keys = { _ends.Select(entry => new RateOfKey { Cap = entry.Key.Cap, Key = entry.Key.Key, Ends = { entry.Value } }) } };

    public void Restore(Rates snapshot)
    {
        foreach (var rate in snapshot.Keys.Where(rate => Array.Exists(_caps, cap => cap.Name == rate.Cap))) _ends[(rate.Cap, rate.Key)] = new(rate.Ends);
    }

    private void RemoveIdle(long now)
    {
        foreach (var (key, _) in _ends.Where(entry => entry.Value.All(end => end <= now)).ToList()) _ends.Remove(key);
        _keysAtNextCleanup = FewKeys + (2 * _ends.Count);
    }
}
