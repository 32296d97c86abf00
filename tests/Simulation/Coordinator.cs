namespace Simulation;

/// <summary>Runs the product's coordinator with a journal and a store that take time. Its process can end at any moment.</summary>
internal sealed class Coordinator
{
    private readonly World _world;
    private readonly NodeClock _clock;
    private readonly CoordinatorLoop _loop;
    private long _checkedTurn;

    public Coordinator(World world, Node node)
    {
        (_world, Node, _clock) = (world, node, new NodeClock(world, node.Id));
        _loop = world.Journal.Recover(_clock, world.TellAgent);
        _loop.Start(node.Id, world.Journal.LastTurn, lastNumber: 0, clockDifference: world.Journal.CompareClocks(_clock));
        world.Every(node, 500, () => Do(() =>
        {
            var (members, unreachable) = (_world.Members, _world.Unreachable);
            Measure(() => _loop.CheckAttempts(members, unreachable));
            _loop.LookForSleepers();
            StoreEnded();
            CheckThatNobodyWaitsInVain();
            if (_world.IsLarge) CheckCounters();
        }));
    }

    public Node Node { get; }
    public bool HasStopped { get; set; }

    private TaskQueue Tasks => _loop.Tasks;

    public void Receive(IMessage command, Action<IMessage> reply) => Do(() => Measure(() => _loop.Receive(command, reply)));

    private void Measure(Action decide)
    {
        _world.CoordinatorTime.Start();
        decide();
        _world.CoordinatorTime.Stop();
    }

    private void Do(Action action)
    {
        if (HasStopped) return;

        action();

        // The checks take longer with each node, so a large network has fewer of them.
        if (!_world.IsLarge) CheckCounters();
        if (_loop.BeginLooking() is { } query) Look(query);
        if (_loop.NextWrite() is { } write) Write(write);
        if (!_loop.IsWriting && !_world.IsLarge) CheckThatSleepingTreesHaveLeft();
        if (_loop.IsWriting || _loop.LastTurn < _checkedTurn + Math.Max(10, _world.NodeCount)) return;

        _checkedTurn = _loop.LastTurn;
        _world.Journal.CheckReplay(Tasks, _checkedTurn);
    }

    private void Write(JournalWrite write)
    {
        var turns = write.Turns.Select(turn => turn.Clone()).ToList();
        Take("turn", () => HasStopped |= !turns.All(_world.Journal.TryWrite), () =>
        {
            _loop.Finish(write);
            if (write.Snapshot is { } snapshot) _world.Journal.Save(snapshot, turns[^1].Sequence);
        });
    }

    private void StoreEnded()
    {
        if (_loop.BeginStoring() is not { } next) return;

        var (lastStored, stored) = (_loop.Unstored.StoredTurn, 0L);
        Take("store", () => stored = _world.Journal.Store(next, lastStored), () => _loop.FinishStoring(stored));
    }

    private void Look(SleeperQuery query)
    {
        Sleepers? found = null;
        Take("look", () => found = _world.Journal.FindSleepers(query), () => _loop.FinishLooking(found));
    }

    /// <summary>If the process ends during a write, the database may have received it or not.</summary>
    private void Take(string what, Action write, Action then)
    {
        var random = _world.Chance($"{what} {_loop.LastTurn}");
        _world.At(random.Next(2) == 0 ? Node : null, random.Next(1, 20), () =>
        {
            write();
            _world.At(Node, 0, () => Do(then));
        });
    }

    private void CheckCounters()
    {
        var running = Tasks.OpenTasks.Where(task => task.TakesPlace).CountBy(task => task.Attempt!.AgentId).ToDictionary();
        foreach (var agentId in _world.Registry.Agents.Select(agent => agent.Id).Union(running.Keys))
            World.Require("counters-match", Tasks.Agents.AttemptsOf(agentId) == running.GetValueOrDefault(agentId), $"Those of {agentId} do not.");

        var work = Tasks.OpenTasks.Where(task => !task.IsAsleep).CountBy(WorkKind.Of).ToHashSet();
        World.Require("counters-match", work.SetEquals(Tasks.Index.Work), "Those of the statistics do not.");
        foreach (var task in Tasks.OpenTasks)
            World.Require("index-is-current", task.Filed == OpenTaskIndex.Entry.Of(task), $"{task.Id} has changed since it was filed.");
    }

    private void CheckThatSleepingTreesHaveLeft()
    {
        var now = _clock.GetUtcNow().ToUnixTimeMilliseconds();
        foreach (var root in Tasks.OpenTasks.Where(task => task is { Parent: null, Info.MayLeaveMemory: true }))
        {
            var isNeeded = root.Tree.Any(task => task.IsConversation || task.OpenDependencies > 0 || task.Info.WakeTime <= now
                || task.Dependants.Any(dependant => Tasks.FindOpen(dependant.Id) is not null));
            World.Require("sleeping-trees-leave", isNeeded, $"The tree of {root.Id} only sleeps, and is in memory.");
        }
    }

    private void CheckThatNobodyWaitsInVain()
    {
        var now = _clock.GetUtcNow().ToUnixTimeMilliseconds();
        foreach (var task in Tasks.OpenTasks.Where(task => !task.IsAsleep))
            World.Require("retries-are-near", task.Info.RetryAt <= now + _world.Options.MaxRetryDelay.TotalMilliseconds, $"{task.Id} waits until {task.Info.RetryAt}, and it is {now}.");
        foreach (var task in Tasks.OpenTasks.Where(task => task is { Attempt: null, OpenDependencies: 0, IsSuspect: false } && task.Info.RetryAt <= now))
        {
            var hasTurnBefore = task.IsConversation && Tasks.OpenTasks.Any(other => other != task && other.Request.Agent == task.Request.Agent);
            World.Require("nobody-waits-in-vain", hasTurnBefore || Tasks.ExplainWait(task.Id) is not null || Tasks.Agents.Choose(task) is null, $"{task.Id} could have started.");
        }
    }
}
