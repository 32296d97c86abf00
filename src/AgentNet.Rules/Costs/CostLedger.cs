using AgentNet.Messages;

namespace AgentNet.Costs;

/// <summary>
/// Turns the steps of tasks into changes of the sums. Only events change it, so a replay of the journal gives the same changes. A reservation
/// counts as unconfirmed from the end of its attempt until its node reports the real usage, which the node of a cancelled task does a moment later.
/// </summary>
internal sealed class CostLedger
{
    // How long a report can come after the end of its attempt.
    private const long ReportTime = 60 * 60 * 1000;

    private readonly Dictionary<(string TaskId, Token Token, string Name), ModelUse> _reservations = [];
    private readonly Dictionary<string, List<ModelUse>> _runningByTask = [];
    private readonly Queue<ModelUse> _abandoned = [];

    public UnstoredCosts Unstored { get; } = new();

    /// <summary>The reservations whose attempts are running.</summary>
    public IEnumerable<ModelUse> Running => _runningByTask.Values.SelectMany(running => running);

    /// <summary>Gets each request that is added (1) or taken back (-1), and whether it is a running reservation.</summary>
    public Action<ModelUse, int, bool>? Counted { get; set; }

    /// <summary>Returns the reservation of a step, if its usage has not been reported.</summary>
    public TaskStep? FindReservation(string taskId, TaskStep step) => _reservations.GetValueOrDefault(KeyOf(taskId, step))?.Step;

    /// <param name="task">Null if the task has ended or sleeps in the store.</param>
    /// <param name="replaced">An earlier version of the step in the task.</param>
    public void Apply(TaskEvent happened, TaskInfo? task, TaskStep? replaced)
    {
        var step = happened.Step;
        if (_reservations.Remove(KeyOf(happened.TaskId, step), out var reserved)) Release(reserved);
        else if (task is not null && replaced is { Usage: not null, EndedAt: > 0 }) Count(UseOf(task, replaced, happened.At), takesBack: true);
        if (step.Usage is null) return;

        var use = reserved is not null ? new ModelUse(reserved) { Step = step, AbandonedAt = 0 } : task is null ? null : UseOf(task, step, happened.At);
        if (use is null) return;

        if (use.IsReservation) Reserve(use);
        else Count(use);
        if (task?.State is not (TaskState.Assigned or TaskState.InProgress)) Abandon(happened.TaskId, happened.At);
        while (_abandoned.TryPeek(out var oldest) && oldest.AbandonedAt < happened.At - ReportTime)
            if (_reservations.GetValueOrDefault(KeyOf(_abandoned.Dequeue())) is { AbandonedAt: > 0 }) _reservations.Remove(KeyOf(oldest));
    }

    /// <summary>Counts the reservations of a task as unconfirmed, since its attempt has ended.</summary>
    public void Abandon(string taskId, long now)
    {
        if (_runningByTask.Count == 0 || !_runningByTask.Remove(taskId, out var running)) return;

        foreach (var use in running)
        {
            Counted?.Invoke(use, -1, true);
            use.AbandonedAt = now;
            _abandoned.Enqueue(use);
            Count(use);
        }
    }

    public void Forget(string tenant, string person)
    {
        foreach (var use in _reservations.Values.Concat(_abandoned).Concat(Unstored.All.Select(change => change.Use))) use.Forget(tenant, person);
    }

    public Reservations ToSnapshot() => new()
    {
        Uses =
        {
            _reservations.Values.OrderBy(use => use.AbandonedAt).ThenBy(use => use.Step.Token.Number).ThenBy(use => use.Step.Name, StringComparer.Ordinal),
        },
    };

    public void Restore(Reservations snapshot)
    {
        foreach (var use in snapshot.Uses) Reserve(use);
    }

    private static (string, Token, string) KeyOf(string taskId, TaskStep step) => (taskId, step.Token, step.Name);

    private static (string, Token, string) KeyOf(ModelUse use) => KeyOf(use.TaskId, use.Step);

    private static ModelUse UseOf(TaskInfo task, TaskStep step, long now) => new()
    {
        TaskId = task.Request.Id,
        Step = step,
        Day = CostUnits.DayOf(now),
        Person = task.Request.Person,
        Capability = task.Request.Capability,
        Labels = { task.Labels },
    };

    private void Reserve(ModelUse use)
    {
        _reservations[KeyOf(use)] = use;
        if (use.AbandonedAt > 0)
        {
            _abandoned.Enqueue(use);
            return;
        }

        Counted?.Invoke(use, 1, true);
        if (_runningByTask.TryGetValue(use.TaskId, out var running)) running.Add(use);
        else _runningByTask[use.TaskId] = [use];
    }

    private void Release(ModelUse reserved)
    {
        if (reserved.AbandonedAt > 0)
        {
            Count(reserved, takesBack: true);
            return;
        }

        Counted?.Invoke(reserved, -1, true);
        var running = _runningByTask[reserved.TaskId];
        running.Remove(reserved);
        if (running.Count == 0) _runningByTask.Remove(reserved.TaskId);
    }

    private void Count(ModelUse use, bool takesBack = false)
    {
        Unstored.Add(new CostChange { Use = use, TakesBack = takesBack });
        Counted?.Invoke(use, takesBack ? -1 : 1, false);
    }
}
