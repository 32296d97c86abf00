using AgentNet.Balancing;
using AgentNet.Common;
using AgentNet.Registry;
using AgentNet.Tasks.Waits;
using Akka.Cluster;
using Google.Protobuf;

namespace AgentNet.Testing.Runtime;

/// <summary>
/// Runs the real <see cref="CoordinatorLoop"/> and the real attempts in place of a node's actors. Everything that can give waiting code something to do
/// happens under one lock, so <see cref="IsIdle"/> is exact.
/// </summary>
internal sealed partial class TestNode(IServiceProvider services, TestClock clock, Timeline timeline, AgentNetOptions options, [OfNode] ActorSystem system)
    : IJobObserver
{
    // In milliseconds, as in the coordinator of a node.
    private const long ModelCheckInterval = 500;

    private readonly Lock _lock = new();
    private readonly string _id = NodeId.Of(Cluster.Get(system).SelfUniqueAddress);
    private readonly TurnFeed _feed = new(services.GetRequiredService<TaskResults>());
    private readonly Dictionary<string, long> _storedWakeTimes = [];
    private CoordinatorLoop _loop = null!;
    private Exception? _failure;
    private int _jobs;
    private bool _isStopped;

    /// <summary>Raised under the lock whenever something has happened.</summary>
    public event Action? Changed;

    private TaskStore Store => field ??= services.GetRequiredService<TaskStore>();

    private long Now => clock.GetUtcNow().ToUnixTimeMilliseconds();

    public void Start()
    {
        var registry = services.GetRequiredService<AgentRegistry>();
        var strategies = services.GetRequiredService<BalancingStrategies>();
        // A fixed seed gives each run of a test the same delays before retries.
        var queue = new TaskQueue(() => registry.View, options.Tasks, strategies, clock, new Random(0), options.Tenants) { Caps = options.Caps };
        _loop = new CoordinatorLoop(queue, new UnstoredTasks(storedTurn: 0), _assigned.Enqueue);
        _loop.Start(_id, lastTurn: 0, lastNumber: 0, clockDifference: null);
        queue.Agents.Resources.SeeNodes(new Dictionary<string, IReadOnlyList<Resources.ResourceAmount>> { [_id] = options.ReadResources() });
        queue.Agents.Locations.SeeNodes(new Dictionary<string, Zones.Location> { [_id] = options.Location });
        Check();
    }

    public void Stop()
    {
        lock (_lock)
        {
            _isStopped = true;
            foreach (var work in _work) _ = work.Cancellation.CancelAsync();
        }
    }

    public void ReceiveAtCoordinator(object message, Action<object> answer) => Change(() =>
    {
        if (message is GetStatistics) answer(GetStatistics());
        else if (message is EraseTasks) answer(new TasksErased());
        else _loop.Receive((IMessage)message, answer);
    });

    public void ReceiveAtFeed(object message, Action<object> answer)
    {
        lock (_lock) _feed.Read(((TaskFeed.WaitForTurns)message).After, answer);
    }

    /// <summary>Answers the streams of events that wait, before their requests time out.</summary>
    public void RefreshFeed()
    {
        lock (_lock) _feed.Refresh();
    }

    /// <summary>Does what the coordinator does twice a second. Called when the clock has moved, or agents have changed.</summary>
    public void Check() => Change(() =>
    {
        _loop.Receive(new RenewLeases { Node = _id, Attempts = { _work.Select(work => work.Run?.Attempt).OfType<AttemptId>() } }, _ => { });
        _loop.CheckAttempts([_id], []);
        _loop.LookForSleepers();
        WakeHistories();
    });

    public void BeginJob()
    {
        lock (_lock) _jobs++;
    }

    public void EndJob()
    {
        lock (_lock) _jobs--;
    }

    /// <summary>Whether nothing happens until the clock moves or the test acts.</summary>
    public bool IsIdle()
    {
        lock (_lock)
        {
            if (_failure is not null) throw new TestNetworkException($"The test network itself has failed: {_failure.Message}", _failure);
            return _jobs == 0 && _work.All(work => work.IsWaiting());
        }
    }

    /// <summary>Returns the next time at which a task has something to do, or null if all wait without a limit.</summary>
    public DateTimeOffset? FindNextTime()
    {
        lock (_lock)
        {
            var now = Now;
            var times = _loop.Tasks.OpenTasks.SelectMany(task => (long[])[task.AlarmAt, task.Info.RetryAt])
                .Concat(_storedWakeTimes.Values)
                .Append(_loop.Tasks.HasLinesForModels ? now + ModelCheckInterval : 0)
                .Concat(_work.Select(work => work.History?.FindNextWaitEnd() ?? 0))
                .Where(time => time > now && time - now < SignalRules.LongestWait.TotalMilliseconds / 2)
                .Select(time => (DateTimeOffset?)DateTimeOffset.FromUnixTimeMilliseconds(time));
            return times.Append(clock.FindNext(IsAwaited)).Min();
        }

        // A timeout that stands still would be put off again and again.
        bool IsAwaited(TestClock.TestTimer timer) => timer.Owner is { } work && _work.Contains(work)
            && !(timer.IsTimeout && _loop.Tasks.FindOpen(work.Run!.Task.Id)?.Info is { IsTimeoutStopped: true });
    }

    private Statistics GetStatistics()
    {
        var statistics = _loop.Tasks.GetStatistics();
        statistics.Node = _id;
        statistics.LastTurn = _loop.LastTurn;
        return statistics;
    }

    private void Change(Action change)
    {
        lock (_lock)
        {
            change();
            do
            {
                while (_loop.NextWrite() is { } write) Publish(write);
            }
            while (TryStartAttempt());

            CancelUnwanted();
            UseStore();
            Changed?.Invoke();
        }
    }

    private void Publish(JournalWrite write)
    {
        foreach (var turn in write.Turns)
        {
            foreach (var happened in turn.Events) timeline.Add(happened);
            _feed.Add(turn);
        }

        _loop.Finish(write);
    }

    private void UseStore()
    {
        if (_loop.BeginStoringCosts() is { } changes)
        {
            var costsTurn = _loop.UnstoredCosts.StoredTurn;
            RunJob(async () =>
            {
                var stored = await Store.Costs.SaveAsync(changes, costsTurn);
                Change(() => _loop.FinishStoringCosts(stored));
            });
        }

        if (_loop.BeginLooking() is { } query)
        {
            RunJob(async () =>
            {
                var found = await Store.FindSleepersAsync(query);
                Change(() => _loop.FinishLooking(found));
            });
        }
        else if (_loop.BeginStoring() is var (turn, tasks))
        {
            foreach (var task in tasks) _storedWakeTimes[task.Request.Id] = task.WakeTime;
            var storedTurn = _loop.Unstored.StoredTurn;
            RunJob(async () =>
            {
                var stored = await Store.SaveAsync(tasks, storedTurn, turn);
                Change(() =>
                {
                    _loop.FinishStoring(stored);
                    // A signal may have arrived while its task was falling asleep.
                    _loop.LookForSleepers();
                });
            });
        }
    }

    /// <summary>Runs work of the node itself, during which it is not idle. Called under the lock.</summary>
    private void RunJob(Func<Task> job)
    {
        _jobs++;
        RunDetached(async () =>
        {
            await job();
            lock (_lock) _jobs--;
        });
    }

    /// <summary>Runs code without the tenant, task and trace of the caller.</summary>
    private void RunDetached(Func<Task> code) => ThreadPool.UnsafeQueueUserWorkItem(
        async _ =>
        {
            try
            {
                await code();
            }
            catch (Exception error)
            {
                lock (_lock) _failure ??= error;
            }
        },
        null);
}
