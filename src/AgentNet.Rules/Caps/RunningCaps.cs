using AgentNet.Messages;

namespace AgentNet.Caps;

/// <summary>
/// The caps on tasks that run at the same time. A task takes its place before it waits for an agent, so that the tasks of one key never block the
/// waiting line of others. It keeps the place until it ends or sleeps. A new coordinator hands out the places again, to running tasks first.
/// </summary>
internal sealed class RunningCaps(IReadOnlyDictionary<string, CapOptions> options)
{
    private readonly Cap[] _caps = Cap.Select(options, cap => cap.Running is not null);
    private readonly Dictionary<(Cap Cap, string Key), Gate> _gates = [];
    private readonly Dictionary<string, Gate[]> _placesByTask = [];
    private readonly Dictionary<string, Gate> _waitingAt = [];

    public bool IsEmpty => _caps.Length == 0;

    /// <summary>Refuses new tasks for which there is no place.</summary>
    public Problem? Check(IReadOnlyCollection<TaskRequest> added, WorkOrigin? origin)
    {
        foreach (var cap in _caps.Where(cap => cap.Options.AtLimit == Cap.Refuse))
        {
            foreach (var (key, count) in added.Select(task => cap.FindKey(task, origin)).OfType<string>().CountBy(key => key))
            {
                var max = cap.Options.Running;
                if (count + (_gates.GetValueOrDefault((cap, key))?.Taken ?? 0) <= max) continue;

                var advice = count > max ? "Send fewer at once." : "Try again when an earlier one has finished.";
                var allowed = max == 1 ? "1 request" : $"{max} requests";
                return new Problem(Problem.RateLimited, $"The limit '{cap.Name}' allows {allowed} at the same time. {advice}");
            }
        }

        return null;
    }

    /// <summary>Returns whether the task has its places. Otherwise it waits until <see cref="Leave"/> names it.</summary>
    /// <param name="isRunning">The task gets its places even if a cap was lowered since it started.</param>
    public bool TryEnter(TaskInfo task, bool isRunning = false)
    {
        var id = task.Request.Id;
        if (_placesByTask.ContainsKey(id)) return true;
        if (_waitingAt.ContainsKey(id)) return false;

        var keys = _caps.Select(cap => (Cap: cap, Key: cap.FindKey(task)!)).Where(key => key.Key is not null).ToList();
        if (!isRunning && keys.Select(_gates.GetValueOrDefault).FirstOrDefault(gate => gate is { IsFull: true }) is { } full)
        {
            (_waitingAt[id] = full).Waiting.Add(task.Number, id);
            return false;
        }

        foreach (var key in keys) (_gates.GetValueOrDefault(key) ?? (_gates[key] = new Gate(key))).Taken++;
        if (keys.Count > 0) _placesByTask[id] = [.. keys.Select(key => _gates[key])];
        return true;
    }

    /// <summary>Frees the places of a task.</summary>
    /// <param name="start">Gets the ids of waiting tasks that must try to enter again, the oldest first.</param>
    public void Leave(TaskInfo task, Action<string> start)
    {
        if (_waitingAt.Remove(task.Request.Id, out var waitedAt)) waitedAt.Waiting.Remove(task.Number);
        if (!_placesByTask.Remove(task.Request.Id, out var gates)) return;

        foreach (var gate in gates) gate.Taken--;
        foreach (var gate in gates)
        {
            while (!gate.IsFull && gate.Waiting.Count > 0)
            {
                var (number, id) = gate.Waiting.First();
                gate.Waiting.Remove(number);
                _waitingAt.Remove(id);
                start(id);
            }
        }

        foreach (var gate in gates.Where(gate => gate.Taken == 0)) _gates.Remove(gate.Key);
    }

    public string? Explain(string taskId) => _waitingAt.GetValueOrDefault(taskId)?.Key.Cap is { } full
        ? $"The quota '{full.Name}' has reached its limit of running tasks, {full.Options.Running}. To allow more, raise AgentNet:Caps:{full.Name}:Running."
        : null;

    private sealed class Gate((Cap Cap, string Key) key)
    {
        public (Cap Cap, string Key) Key => key;

        public int Taken { get; set; }

        public bool IsFull => Taken >= key.Cap.Options.Running;

        public SortedDictionary<long, string> Waiting { get; } = [];
    }
}
