using AgentNet.Messages;

namespace AgentNet.Tasks;

/// <summary>
/// Tasks that wait for a time or a signal, while no agent works on them. Only the store has them, unless others are linked to them. Then they
/// stay in memory until their whole tree sleeps.
/// </summary>
public sealed partial class TaskQueue
{
    // Those in memory, by their numbers.
    private readonly Dictionary<long, OpenTask> _sleepers = [];

    /// <summary>The number of sleeping tasks.</summary>
    public long SleeperCount => _sleepers.Count + _limits.StoredSleeperCount;

    /// <summary>How many sleeping tasks may wake now. They were accepted before new tasks, so they may exceed the limits of open tasks by half.</summary>
    public int RoomToWake =>
        OpenBytes > 1.5 * options.OpenBytesLimit ? 0 : (int)Math.Clamp((1.5 * options.MaxOpen) - _open.Count + _limits.OpenEvents, 0, int.MaxValue);

    /// <summary>The sleeping tasks that <see cref="TakeSlept"/> will return.</summary>
    public IEnumerable<TaskInfo> JustSlept => _justSlept.Where(task => !task.IsInMemory && IsElsewhere(task.Request.Id));

    /// <summary>The numbers of the tasks that <see cref="TakeSlept"/> will return as having left the store.</summary>
    internal IEnumerable<long> JustRecalled => _justSlept.Where(task => task.IsInMemory).Select(task => task.Number);

    /// <summary>Returns the tasks that have fallen asleep since the last call, and those that have left the store.</summary>
    public List<TaskInfo> TakeSlept() => Take(ref _justSlept);

    /// <summary>Whether a task can be asleep without being in memory.</summary>
    public bool IsElsewhere(string taskId) => !_open.ContainsKey(taskId) && _ended.Find(taskId) is not { State: >= TaskState.Completed };

    /// <summary>Continues with a sleeping task.</summary>
    /// <param name="stored">The task, if only the store has it.</param>
    public void Wake(string taskId, TaskInfo? stored = null)
    {
        Decide(taskId, null, new TaskEvent { Woken = new TaskWoken { Task = stored } });
        StartNow(_open[taskId]);
    }

    /// <summary>Takes a task back into memory, which continues to sleep.</summary>
    public void Recall(TaskInfo stored)
    {
        Decide(stored.Request.Id, null, new TaskEvent { Woken = new TaskWoken { Task = stored, StillSleeps = true } });
        Wait(_open[stored.Request.Id]);
    }

    /// <summary>Wakes the tasks in memory with these numbers, because signals have arrived for them.</summary>
    public void Wake(IReadOnlySet<long> numbers)
    {
        foreach (var number in numbers.Order())
            if (_sleepers.TryGetValue(number, out var task)) Wake(task.Id);
    }

    /// <summary>Starts a task now that was to start later, or that is held.</summary>
    public Problem? Start(StartTask start)
    {
        if (!_open.TryGetValue(start.TaskId, out var task)) return new Problem("unknown-task", $"Task '{start.TaskId}' does not exist or has ended.");
        if (task is not ({ IsAsleep: true, Info.AttemptCount: 0 } or { Info.IsHeld: true }))
            return new Problem("task-started", $"Task '{start.TaskId}' does not wait for its time to start. `agentnet task {start.TaskId}` shows what it does.");

        Wake(task.Id);
        return null;
    }

    /// <summary>Returns how a task sleeps, or null if one of its questions has ended while the result was on its way.</summary>
    private TaskSlept? SleepOf(AttemptResult result)
    {
        var awaitsQuestion = result.AwaitedQuestions.Count > 0 && result.Problem?.Code != Problem.Held;
        if (awaitsQuestion && !result.AwaitedQuestions.All(_open.ContainsKey)) return null;

        return new TaskSlept
        {
            WakeAt = Now + result.RetryAfter, AwaitedSignals = { result.AwaitedSignals }, Memory = result.Memory,
            AwaitsQuestion = awaitsQuestion, StartsOver = result.StartsOver, MayLeaveMemory = result.MayLeaveMemory,
        };
    }

    /// <summary>Wakes a task that sleeps until a question or another sub-task ends. That one has kept it in memory.</summary>
    private void WakeForSubTask(OpenTask task)
    {
        if (task is { IsAsleep: true, Info.AwaitsQuestion: true } && IsOpen(task)) Wake(task.Id);
    }

    private void DecideSleep(OpenTask task, TaskSlept slept)
    {
        // At its deadline, the task wakes to end.
        if (task.Deadline > 0) slept.WakeAt = Math.Min(slept.WakeAt, task.Deadline);
        slept.WakeAt = Math.Min(slept.WakeAt, TaskRequestRules.LastTime);
        SetAlarm(task, 0);
        Decide(task.Id, null, new TaskEvent { Slept = slept });
        LeaveCaps(task);
        LeaveMessageLine(task);
        if (IsOpen(task)) Wait(task);
    }

    private void ApplySlept(OpenTask task, TaskSlept slept, long now)
    {
        var info = task.Info;
        (info.AsleepSince, info.RetryAt) = (now, slept.WakeAt);
        info.AwaitedSignals.Add(slept.AwaitedSignals);
        info.AwaitsQuestion = slept.AwaitsQuestion;
        info.MayLeaveMemory = slept.MayLeaveMemory;
        info.ExcusedCrashes = 0;
        if (slept.StartsOver) (info.Failures, info.Crashes, info.RoundAfterNumber) = (0, 0, _lastNumber);
        if (slept.StartsOver) info.UntrustedAtStart = info.Untrusted;
        if (slept.Memory is { } memory) info.Memory = new TaskMemory(memory) { Content = memory.Content ?? info.Memory?.Content };
        BeginSleep(task);
        if (task.Parent is not null || task.SubTasks.Count > 0 || task.IsConversation || task.Dependants.Exists(IsOpen))
        {
            if (info.AwaitedSignals.Count > 0) _justSlept.Add(info.ToInMemory());
            return;
        }

        MoveToStore(task);
    }

    private void ApplyWoken(string taskId, TaskWoken woken, long now)
    {
        if (woken.Task is { } stored)
        {
            // The event is written while the task changes.
            var task = new OpenTask(stored.Clone());
            task.Info.RootNumber = 0;
            task.Info.TreeNumbers.Clear();
            CountStored(task, -1);
            Open(task);
        }

        var awake = _open[taskId];
        var endsWaits = !woken.StillSleeps && awake.Info.AwaitedSignals.Count > 0;
        if (!woken.StillSleeps) EndSleep(awake, now);

        // The end of its waits has told the store already.
        if (woken.Task is not null && !endsWaits) _justSlept.Add(awake.Info.ToInMemory());
    }

    /// <summary>Counts a sleeping task in memory, and stops the timeouts of it and its ancestors.</summary>
    private void BeginSleep(OpenTask task)
    {
        _sleepers[task.Info.Number] = task;
        foreach (var waiting in PausedBy(task)) waiting.Pause(task.Info.AsleepSince);
    }

    /// <summary>The time of a task that sleeps until a sub-task ends stands still only while that one sleeps too.</summary>
    private static IEnumerable<OpenTask> PausedBy(OpenTask sleeper) =>
        sleeper.Info is { AwaitsQuestion: true, MayLeaveMemory: true } ? [] : sleeper.Ancestors.Prepend(sleeper);

    private void EndSleep(OpenTask task, long now)
    {
        _sleepers.Remove(task.Info.Number);
        foreach (var waiting in PausedBy(task)) waiting.Continue(now);
        var info = task.Info;
        var hasWaits = info.AwaitedSignals.Count > 0;
        (info.AsleepSince, info.RetryAt, info.AwaitsQuestion) = (0, 0, false);
        info.MayLeaveMemory = false;
        info.AwaitedSignals.Clear();
        if (hasWaits) _justSlept.Add(info.ToInMemory());
    }
}
