using AgentNet.Caps;

namespace Simulation;

/// <summary>The database, which survives every process. It checks that everything written keeps the product's promises.</summary>
internal sealed class Journal(World world)
{
    private const int EventsPerSnapshotAndNode = 20;

    private readonly List<Turn> _turns = [];
    private readonly Dictionary<string, TaskInfo> _stored = [];
    private readonly Dictionary<string, TaskInfo> _sleepers = [];
    private readonly Dictionary<long, string> _waits = [];
    private readonly HashSet<string> _ended = [];
    private readonly UnstoredTasks _unstored = new(storedTurn: 0);
    private readonly TaskQueue _replica = new(() => world.Registry, world.Options, world.Strategies, world, new Random(0), world.TenantOptions);
    private readonly Dictionary<(string Waiting, string Started), int> _startedMeanwhile = [];
    private (CoordinatorSnapshot State, long LastTurn)? _snapshot;
    private Token _newest = new();
    private (long At, long Time) _lastWrite;

    public bool IsAtRest => _replica.OpenTasks.Count == 0 && _replica.SleeperCount == 0 && _stored.Count == _ended.Count;

    public IEnumerable<EndedTask> FindStored(IEnumerable<string> ids) =>
        ids.Select(id => _stored.GetValueOrDefault(id) ?? _sleepers.GetValueOrDefault(id)).OfType<TaskInfo>().Select(EndedTask.Of);

    /// <summary>The signals that were sent. Each has the id of the task that waits for it.</summary>
    public HashSet<string> Signals { get; } = [];

    public Sleepers FindSleepers(SleeperQuery query)
    {
        var signalled = _waits.Where(wait => Signals.Contains(wait.Value)).Select(wait => wait.Key).ToHashSet();
        var due = Read(task => task.WakeTime <= query.DueAt || signalled.Contains(task.Number)).Take(query.MaxDue).ToList();
        var named = Read(task => query.Ids.Contains(task.Request.Id));
        var roots = due.Concat(named).Select(task => task.RootNumber).Where(number => number != 0).ToHashSet();
        return new Sleepers(due, signalled, named) { Relatives = Read(task => roots.Contains(task.RootNumber)) };

        List<TaskInfo> Read(Func<TaskInfo, bool> fits) => [.. _sleepers.Values.Where(fits).Select(task => task.Clone())];
    }

    public bool Knows(string id) => _replica.Find(id) is not null;

    public bool HasEnded(string id) => _ended.Contains(id);

    public List<string> FindSubTasks(string id) => [.. _replica.FindOpen(id)?.SubTasks.Select(task => task.Id).Order() ?? Enumerable.Empty<string>()];

    public void CheckAccepted(string id) =>
        World.Require("accepted-is-written", _replica.Find(id) is not null || _ended.Contains(id), $"{id} was accepted, and nobody knows it.");

    public void CheckUnwanted(AttemptId attempt) =>
        World.Require("work-is-kept", _replica.Find(attempt) is null, $"A node was told to forget {attempt.TaskId}, which is still its own.");

    /// <summary>Returns false if another coordinator has already written a turn with this number.</summary>
    public bool TryWrite(Turn turn)
    {
        if (turn.Sequence <= _turns.Count) return false;

        _turns.Add(turn);
        _lastWrite = (turn.Events[^1].At, world.Now);
        foreach (var happened in turn.Events)
        {
            world.Trace?.Invoke($"    {turn.Sequence}: {happened}".Replace("\"", ""));
            Check(happened, _replica.FindOpen(happened.TaskId));
            _replica.Apply(happened.Clone());
        }

        if (!world.IsLarge) CheckTreesAndPlaces();
        _unstored.Add(turn.Sequence, _replica.TakeSlept());
        _unstored.Add(turn.Sequence, _replica.TakeEnded());
        return true;
    }

    public void Save(CoordinatorSnapshot snapshot, long lastTurn)
    {
        if (lastTurn > (_snapshot?.LastTurn ?? 0)) _snapshot = (snapshot.Clone(), lastTurn);
    }

    /// <summary>Stores ended tasks, and returns the last turn whose tasks are stored. Another coordinator may have stored them already.</summary>
    public long Store((long Turn, List<TaskInfo> Tasks) next, long afterTurn)
    {
        if (afterTurn != _unstored.StoredTurn) return _unstored.StoredTurn;

        foreach (var task in next.Tasks.Where(task => task.EndedAt == 0))
        {
            // A task in memory is stored only to remove its row, or to add or remove its wait.
            var (hadRow, hadWait) = (_sleepers.Remove(task.Request.Id), _waits.Remove(task.Number));
            var isExpected = task.IsInMemory ? hadRow || hadWait || task.AwaitedSignals.Count > 0 : !hadRow;
            World.Require("sleeps-once", isExpected, $"{task.Request.Id} was not to be stored.");
            if (!task.IsInMemory) _sleepers.Add(task.Request.Id, task.Clone());
            if (task.AwaitedSignals is [var signal]) _waits.Add(task.Number, signal);
        }

        foreach (var task in next.Tasks.Where(task => task.EndedAt > 0))
            World.Require("stored-once", _stored.TryAdd(task.Request.Id, task.Clone()), $"{task.Request.Id} was not to be stored.");
        _unstored.ForgetUntil(next.Turn);
        return next.Turn;
    }

    /// <summary>Restores a coordinator from a snapshot or from the first turn.</summary>
    public CoordinatorLoop Recover(TimeProvider clock, Action<RunAttempt> sendToAgent)
    {
        var tasks = new TaskQueue(() => world.Registry, world.Options, world.Strategies, clock, world.Chance("coordinator"), world.TenantOptions)
        {
            Caps = world.Caps,
        };
        var loop = new CoordinatorLoop(tasks, new UnstoredTasks(_unstored.StoredTurn), sendToAgent, EventsPerSnapshotAndNode * world.NodeCount);
        var snapshot = world.Chance("snapshot").Next(2) == 0 ? _snapshot : null;
        if (snapshot is { } saved) loop.Restore(saved.State.Clone());
        foreach (var turn in _turns.Skip((int)(snapshot?.LastTurn ?? 0)))
            World.Require("journal-is-whole", loop.Replay(turn.Clone()).Count == 0, $"Turn {turn.Sequence} does not follow from those before it.");

        CheckReplay(tasks, _turns.Count);
        return loop;
    }

    public long LastTurn => _turns.Count;

    /// <summary>Some nodes know how far their clock differs from the last coordinator's, and some do not.</summary>
    public long? CompareClocks(TimeProvider clock) => _lastWrite.At > 0 && world.Chance("clock").Next(2) == 0
        ? clock.GetUtcNow().ToUnixTimeMilliseconds() - (_lastWrite.At + world.Now - _lastWrite.Time)
        : null;

    /// <summary>Checks that replaying all events leads to the same state as the coordinator's, once everything is written.</summary>
    public void CheckReplay(TaskQueue tasks, long lastTurn) =>
        World.Require("replay-equals-life", lastTurn != _turns.Count || tasks.ToSnapshot().Equals(_replica.ToSnapshot()), $"Turn {lastTurn} leads elsewhere.");

    private void Check(TaskEvent happened, OpenTask? task)
    {
        var (id, token) = (happened.TaskId, happened.Token);
        if (happened.CoordinatorStarted is not null)
        {
            _startedMeanwhile.Clear();
        }
        else if (happened.Submitted is not null)
        {
            World.Require("begins-once", task is null && !_ended.Contains(id), $"{id} begins twice.");
            World.Require("queue-is-bounded", _replica.OpenTasks.Count < 2 * world.Options.MaxOpen || happened.Submitted.StartAt > happened.At, $"{id} is one too many.");
        }
        else if (happened.Assigned is { AgentId: var agentId })
        {
            var count = _replica.OpenTasks.Count(other => other.TakesPlace && other.Attempt!.AgentId == agentId);
            World.Require("limits-hold", count < (world.Registry.Find(agentId)?.MaxConcurrency ?? 1), $"{agentId} is given {id}, and has {count} tasks.");
            CheckLimits(task!);
            World.Require("tokens-grow", token.IsNewerThan(_newest), $"{id} has a token that is not the newest.");
            _newest = token;
            CheckShares(task!);
        }
        else if (happened.Ended is { } ended)
        {
            World.Require("ends-once", task is not null && _ended.Add(id), $"{id} ends twice.");
            var newest = new AttemptId { TaskId = id, Token = task!.Info.Attempts.LastOrDefault()?.Token };
            World.Require("newest-attempt-counts", ended.Result is null || ended.Result.ContentType == $"{newest}", $"{id} has the result of another attempt.");
        }
    }

    private void CheckTreesAndPlaces()
    {
        foreach (var task in _replica.OpenTasks)
        {
            World.Require("trees-are-whole", task.Parent == _replica.FindOpen(task.Request.ParentId), $"{task.Id} has another parent.");
            World.Require("trees-are-whole", task.Request.ParentId == "" || task.Parent is not null, $"{task.Id} is in memory without its parent.");
            World.Require("trees-are-whole", task.Parent is not null || task.TreeSize == task.Tree.Count(), $"The tree of {task.Id} is miscounted.");
        }

        var working = _replica.OpenTasks.Where(task => task.IsWorking).ToList();
        foreach (var (capability, count) in working.CountBy(task => task.Request.Capability))
            World.Require("limits-hold", count <= world.Options.Limits[capability], $"{count} tasks of {capability} work.");
        foreach (var (agent, count) in working.Where(task => !task.IsConversation).CountBy(task => task.Attempt!.AgentId))
            World.Require("limits-hold", count <= (world.Registry.Find(agent)?.MaxConcurrency ?? 1), $"{agent} works on {count} tasks.");
    }

    private void CheckLimits(OpenTask task)
    {
        var running = _replica.OpenTasks.Where(other => other.IsWorking).ToList();
        var ofCapability = running.Count(other => other.Request.Capability == task.Request.Capability);
        var ofTenant = running.Count(other => other.Tenant == task.Tenant);
        World.Require("limits-hold", ofCapability < world.Options.Limits[task.Request.Capability], $"{task.Id} starts beside {ofCapability} tasks of its capability.");
        World.Require("limits-hold", ofTenant < (world.TenantOptions.GetValueOrDefault(task.Tenant)?.MaxRunning ?? int.MaxValue), $"{task.Id} starts beside {ofTenant} tasks of its tenant.");
        foreach (var cap in world.Caps.Values.Where(cap => IsCapped(task, cap)))
        {
            var capped = _replica.OpenTasks.Count(other => other.Attempt is not null && IsCapped(other, cap));
            World.Require("caps-hold", capped < cap.Running, $"{task.Id} starts beside {capped} tasks of its cap.");
        }
    }

    private static bool IsCapped(OpenTask task, CapOptions cap) => task.Request.ParentId == "" && cap.Only.Contains(task.Tenant);

    /// <summary>While a tenant waits below its limit, others with the same requirements take one turn each.</summary>
    private void CheckShares(OpenTask task)
    {
        // A task with a deadline uses a turn of its tenant too.
        if (task is { Request: { Agent: "", Deadline: > 0 }, IsQuestion: false })
            foreach (var pair in _startedMeanwhile.Keys.Where(pair => pair.Waiting == task.Tenant)) _startedMeanwhile.Remove(pair);
        if (!HasNoRequirements(task)) return;

        var waiting = _replica.OpenTasks.Where(other => other is { Attempt: null, OpenDependencies: 0, Info.RetryAt: 0 } && HasNoRequirements(other) && _replica.ExplainWait(other.Id) is null)
            .Where(other => !world.Caps.Values.Any(cap => IsCapped(other, cap)))
            .Select(other => other.Tenant).Where(tenant => tenant != task.Tenant).ToHashSet();
        foreach (var pair in _startedMeanwhile.Keys.Where(pair => !waiting.Contains(pair.Waiting))) _startedMeanwhile.Remove(pair);
        foreach (var tenant in waiting)
        {
            var count = _startedMeanwhile[(tenant, task.Tenant)] = _startedMeanwhile.GetValueOrDefault((tenant, task.Tenant)) + 1;
            World.Require("tenants-take-turns", count <= 2, $"{task.Id} is the {count}th task of its tenant to start while '{tenant}' waits.");
        }
    }

    private static bool HasNoRequirements(OpenTask task) =>
        task is { Request: { Agent: "", Deadline: 0 }, IsQuestion: false, IsSuspect: false, Info.DeclinedBy.Count: 0 };
}
