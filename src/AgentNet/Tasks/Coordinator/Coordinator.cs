using System.Data.Common;
using System.Diagnostics;
using AgentNet.Agents;
using AgentNet.Balancing;
using AgentNet.Common;
using AgentNet.Common.Compatibility;
using AgentNet.Messages;
using AgentNet.Pools;
using AgentNet.Registry;
using AgentNet.Routing;
using AgentNet.Sealing;
using AgentNet.Storage;
using AgentNet.Telemetry;
using Akka.Event;
using Akka.Persistence;

namespace AgentNet.Tasks;

/// <summary>
/// Owns all open tasks. It is a cluster singleton. The <see cref="CoordinatorLoop"/> makes the decisions. This actor writes them to the journal
/// and sends the messages that follow from them.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial class Coordinator : ReceivePersistentActor, IWithTimers
{
    private const string StoreLater = "store later";
    private const string StoreAgain = "store again";

    // Ended tasks are stored together, since each transaction waits for the disk and delays the journal.
    private static readonly TimeSpan StoreDelay = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan StoreRetryDelay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MeasureInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ShortestCleanupInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LongestCleanupInterval = TimeSpan.FromMinutes(1);

    private readonly Cluster _cluster = Cluster.Get(Context.System);
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly NodeFitness _fitness = NodeFitness.Of(Context.System);
    private readonly AttemptSender _attempts;
    private readonly CoordinatorJournal _journal;
    private readonly TaskStore _store;
    private readonly AgentNetMetrics _metrics;
    private readonly CoordinatorClock _lastClock;
    private readonly TimeSpan _cleanupInterval;
    private readonly Func<CoordinatorLoop> _createLoop;
    private readonly List<long> _epochStarts = [];
    private readonly RecentTurns _recentTurns = new();
    private readonly HashSet<IActorRef> _followers = [];
    private readonly HashSet<IActorRef> _turnFollowers = [];
    private readonly long _startedAt;
    private CancellationToken _serverChanged;
    private CancellationTokenRegistration _stopWithServer;
    private Task _cleanup = Task.CompletedTask;
    private long _writtenTurn;
    private long _lastSnapshot;

    // The constructor is released, so it keeps the parameter "format".
    public Coordinator(
        AgentRegistry registry,
        AgentRegions regions,
        AgentNetOptions options,
        BalancingStrategies strategies,
        TaskStore store,
        CoordinatorJournal journal,
        AgentNetMetrics metrics,
        CoordinatorClock lastClock,
        StoreFormat format,
        TimeProvider clock)
    {
        JournalPluginId = "akka.persistence.journal.coordinator";
        SnapshotPluginId = "akka.persistence.snapshot-store.coordinator";
        (_attempts, _journal, _store, _metrics, _lastClock) = (new AttemptSender(regions), journal, store, metrics, lastClock);
        _startedAt = clock.GetUtcNow().ToUnixTimeMilliseconds();
        _cleanupInterval = TimeSpan.FromTicks(Math.Clamp(options.Tasks.Retention.Ticks / 2, ShortestCleanupInterval.Ticks, LongestCleanupInterval.Ticks));
        _retention = options.Tasks.EventRetention;
        _keptEvents = options.Tasks.EventsPerSnapshot;
        _versions = VersionPreference.Of(options);
        var processStartedAt = _startedAt - (long)Context.System.Uptime.TotalMilliseconds;
        var agentLimit = new AgentLimit(clock);
        _createLoop = () => new CoordinatorLoop(
            new TaskQueue(() => registry.View, options.Tasks, strategies, clock, Random.Shared, options.Tenants)
            {
                Caps = options.Caps, KnowsAgents = () => registry.IsComplete,
                ConfinesSuspects = options.Has(Change.SuspectsAreConfined), ProcessStartedAt = processStartedAt,
            },
            new UnstoredTasks(store.GetStoredTurn()),
            _attempts.Add,
            options.Tasks.EventsPerSnapshot);

        Recover<SnapshotOffer>(offer =>
        {
            var snapshot = TextSeal.Open((CoordinatorSnapshot)offer.Snapshot);
            Loop.Restore(snapshot);
            _epochStarts.AddRange(snapshot.EpochStarts);
            foreach (var turn in snapshot.RecentTurns) _recentTurns.Add(turn);
            _lastSnapshot = _writtenTurn = offer.Metadata.SequenceNr;
            Loop.Snapshots.ExpectExpiry(_lastSnapshot, snapshot);
        });
        Recover<RecoveryCompleted>(_ =>
        {
            ReplayJournal();
            Start();
        });

        Command<FollowTurns>(follow =>
        {
            // Turns are sent after they are written. If this one is missing, the database has lost it since.
            if (follow.After > _writtenTurn) SkipLostTurns(follow.After);
            else AddFollower(Sender, follow);
        });
        Command<Terminated>(follower =>
        {
            _followers.Remove(follower.ActorRef);
            _turnFollowers.Remove(follower.ActorRef);
        });
        ReceiveJournalMessages();
        Command<SignalSent>(signal => signal.Topic != "", signal =>
        {
            foreach (var follower in _followers) follower.Tell(signal);
            Loop.Receive(signal, _ => { });
            Write();
        });
        Command<GetStatistics>(_ => Reply(GetStatistics()));
        Command<GetPoolDemand>(query => Reply(Loop.Tasks.Pools.Measure(query.Pool)));
        Command<AdmitAgents>(request => Reply(agentLimit.Admit(request, registry.View.Agents)));
        Command<CheckAttempts>(_ =>
        {
            Loop.Tasks.Agents.Resources.SeeNodes(_cluster.State.Members.ToDictionary(member => NodeId.Of(member.UniqueAddress), NodeId.ResourcesOf));
            agentLimit.See(registry.View);
            CheckVersions();
            Loop.CheckAttempts(NodeIds(_cluster.State.Members), NodeIds(_cluster.State.Unreachable));
            Loop.LookForSleepers();
            KeepJournal();
            Write();
        });

        // Between two writes, only steps and progress are unwritten, and a query need not pay for their commit.
        Command<FindTasks>(_ => !Loop.IsWriting && !Loop.Tasks.HasUnreportedQuestions, query => Sender.Tell(Loop.Find(query)));
        Command<IMessage>(command =>
        {
            var client = Sender;
            Loop.Receive(command, answer => client.Tell(answer));

            // If no other command follows, the next check of the attempts writes it.
            if (command is not (BeginCall or RecordStep { CanWait: true } or ReportProgress { CanWait: true })) Write();
        });
        ReceiveCosts();
        ReceiveMovedInputs();
        Command<StoreEndedTasks>(_ => StoreEnded());
        Command<EndedTasksStored>(stored =>
        {
            Loop.FinishStoring(stored.Turn);
            Write();
        });
        Command<SleepersRead>(read =>
        {
            Loop.FinishLooking(read.Found);

            // Looking and storing take turns. Otherwise a stream of signals would keep new waits out of the store.
            StoreSoon();
            Write();
        });
        Command<Status.Failure>(failure =>
        {
            _log.Warning(failure.Cause, "{0} tasks could not be stored. Trying again.", Loop.Unstored.All.Count);
            Loop.FinishStoring(null);
            Timers.StartSingleTimer(StoreAgain, new StoreEndedTasks(), StoreRetryDelay);
            Write();
        });
        Command<Measure>(_ =>
        {
            _metrics.Statistics = GetStatistics();
            foreach (var use in Loop.Tasks.Spending.TakeWarnings(Loop.Tasks.Now))
                _log.Warning("{0} To allow more, raise AgentNet:Caps:{1}.", use.Message, use.Cap);
            CheckSnapshot();
        });
        Command<DeleteExpired>(_ =>
        {
            // The number of sleeping tasks is wrong if the database has lost the end of the journal.
            Loop.LookForSleepers(always: true);
            _isTimeToExpire = true;
            if (!_cleanup.IsCompleted) return;

            var self = Self;
            _cleanup = _fitness.Writers.WatchAsync("the deletion of expired tasks", () => _store.DeleteExpiredAsync(
                options.Tasks.Retention, clock.GetUtcNow(), _cleanupInterval, ids => self.Ask<TasksInUse>(new FindInUse(ids), LongestCleanupInterval)));
            _cleanup.ContinueWith(
                failed => _log.Warning(failed.Exception, "Expired tasks could not be deleted. The next cleanup will delete them."),
                TaskContinuationOptions.OnlyOnFaulted);
        });
        Command<FindInUse>(find => Sender.Tell(Loop.FindInUse(find.Ids)));
    }

    public override string PersistenceId => CoordinatorJournal.PersistenceId;

    public ITimerScheduler Timers { get; set; } = null!;

    // Created once the journal has answered: when the database is away, the log then has one error about it, from the journal.
    private CoordinatorLoop Loop => field ??= CreateLoop();

    protected override void PreStart()
    {
        base.PreStart();

        // Reading the journal would wait for a silent server, even after another one has taken over. The supervisor refuses requests and tries again.
        if (_journal.IsUnavailable) Context.Stop(Self);
    }

    protected override void PostStop()
    {
        _metrics.Statistics = null;
        _stopWithServer.Dispose();
        _stopping.Cancel();
        base.PostStop();
    }

    private void Replay(Turn turn)
    {
        if (turn.Sequence > _writtenTurn + 1) _log.Error("The journal has lost turns {0} to {1}. Continuing with the rest.", _writtenTurn + 1, turn.Sequence - 1);
        var unknown = Loop.Replay(turn);
        if (unknown.Count > 0) _log.Error("The journal has lost earlier events of these tasks: {0}.", string.Join(", ", unknown));
        if (turn.Events.Any(happened => happened.CoordinatorStarted is not null)) _epochStarts.Add(turn.Sequence);
        _recentTurns.Add(turn);
        _writtenTurn = turn.Sequence;
    }

    /// <summary>After a restart or failover of the database, the coordinator starts again from the journal, which may have lost its end.</summary>
    private CoordinatorLoop CreateLoop()
    {
        var (system, self) = (Context.System, Self);
        _serverChanged = _journal.ServerChanged;
        _stopWithServer.Dispose();
        _stopWithServer = _serverChanged.Register(() =>
        {
            _stopping.Cancel();
            system.Stop(self);
        });
        return _createLoop();
    }

    private void Start()
    {
        // After a freeze, a process sees all others as unreachable. It must not take the tasks back from its successor.
        var (members, unreachable) = (_cluster.State.Members.Count, _cluster.State.Unreachable.Count);
        if (unreachable * 2 >= members)
        {
            _log.Warning("{0} of {1} nodes are unreachable. Not taking over.", unreachable, members);
            Context.Stop(Self);
            return;
        }

        // The earlier coordinator may have deleted turns before this one could read them.
        if (_journal.HasSnapshotAfter(_lastSnapshot))
        {
            _log.Warning("Another coordinator has stored a snapshot meanwhile. Restarting from that snapshot.");
            Context.Stop(Self);
            return;
        }

        StartCosts();
        var lastKnownTurn = ((long[])[_lastSnapshot, _journal.LastWrittenTurn, Loop.Unstored.StoredTurn, Loop.UnstoredCosts.StoredTurn]).Max();
        if (lastKnownTurn > LastSequenceNr)
        {
            SkipLostTurns(lastKnownTurn);
            return;
        }

        _log.Info("Taking over {0} open tasks at turn {1}.", Loop.Tasks.OpenTasks.Count, LastSequenceNr);
        CheckVersions();
        _journal.BeginEpoch(_serverChanged);
        _epochStarts.Add(LastSequenceNr + 1);
        Loop.Start(NodeId.Of(_cluster.SelfUniqueAddress), LastSequenceNr, _store.GetLastNumber(), _lastClock.GetDifference());
        Timers.StartPeriodicTimer("check", new CheckAttempts(), TimeSpan.Zero, TimeSpan.FromMilliseconds(500));
        Timers.StartPeriodicTimer("expired", new DeleteExpired(), _cleanupInterval);
        Timers.StartPeriodicTimer("measure", new Measure(), TimeSpan.Zero, MeasureInterval);
        Write();
    }

    /// <summary>Restarts after turns that the database has lost, since followers ignore turn numbers that they already know.</summary>
    private void SkipLostTurns(long last)
    {
        try
        {
            _journal.Skip(last);
        }
        catch (DbException error)
        {
            _log.Warning(error, "Turn {0} cannot be written: another coordinator has done so, or the database does not answer. Restarting.", last);
            Context.Stop(Self);
            return;
        }

        // The supervisor logs the exception and restarts this actor immediately.
        throw new InvalidOperationException(
            $"The database has lost the end of the journal up to turn {last}, including the tasks that were accepted there. Restarting after that turn.");
    }

    private void Reply(IMessage answer)
    {
        var client = Sender;
        Loop.AfterWrite(() => client.Tell(answer));
        Write();
    }

    private void Write()
    {
        if (Loop.BeginLooking() is { } query) Look(query);
        StoreSoon();
        StoreCostsSoon();
        MoveInputsSoon();
        if (Loop.IsWriting) return;
        var next = Loop.NextWrite();
        _attempts.SendAll();
        if (next is not { } write) return;

        // When the write fails, the database is away or another coordinator is ahead of this one. Akka then stops this
        // actor, and its supervisor starts it again from the journal.
        if (write.Snapshot is not null) _unsavedSnapshots.Add(Loop.LastTurn, null);
        var began = Stopwatch.GetTimestamp();
        PersistAllAsync(write.Turns, Publish);
        DeferAsync(write, _ =>
        {
            var duration = Stopwatch.GetElapsedTime(began);
            Loop.Finish(write);
            _attempts.SendAll();
            if (write.Snapshot is { } snapshot) Save(snapshot);
            Write();
            _metrics.TurnWritten(duration, write.Ended);
            foreach (var task in write.Ended) Tracing.AddWaits(task);
        });
    }

    private void Look(SleeperQuery query) => InBackground("the waking of tasks", () => _store.FindSleepersAsync(query)).PipeTo(
        Self,
        success: found => new SleepersRead(found),
        failure: error =>
        {
            _log.Warning(error, "The sleeping tasks that are due could not be read. Trying again.");
            return new SleepersRead(null);
        });

    private void Publish(Turn turn)
    {
        _fitness.Writers.Succeed(JournalWriter);
        _writtenTurn = turn.Sequence;
        _recentTurns.Add(turn);
        Index(turn);
        foreach (var follower in _turnFollowers) follower.Tell(turn);
    }

    private void AddFollower(IActorRef follower, FollowTurns follow)
    {
        if (_followers.Add(follower)) Context.Watch(follower);
        if (follow.Paused)
        {
            _turnFollowers.Remove(follower);
            follower.Tell(new LastTurn { Sequence = _writtenTurn });
            return;
        }

        _turnFollowers.Add(follower);
        var forgotten = _recentTurns.First - 1 ?? _writtenTurn;
        if (forgotten > follow.After) follower.Tell(new TurnsForgotten { Last = forgotten });
        foreach (var turn in _recentTurns.After(follow.After)) follower.Tell(turn);
    }

    /// <summary>Stores the tasks that have ended: at once if they are many or signals need them, and otherwise with those of the next moment.</summary>
    private void StoreSoon()
    {
        if (Loop.Unstored.IsEmpty || Timers.IsTimerActive(StoreAgain)) return;

        if (Loop.Unstored.IsBehind || Loop.Unstored.HasChangedWaits) StoreEnded();
        else if (!Timers.IsTimerActive(StoreLater)) Timers.StartSingleTimer(StoreLater, new StoreEndedTasks(), StoreDelay);
    }

    private void StoreEnded()
    {
        if (Loop.BeginStoring() is not var (turn, tasks)) return;

        var storedTurn = Loop.Unstored.StoredTurn;
        InBackground("ended and sleeping tasks", () => _store.SaveAsync(tasks, storedTurn, turn)).PipeTo(Self, success: stored => new EndedTasksStored(stored));
    }

    private Statistics GetStatistics()
    {
        var statistics = Loop.Tasks.GetStatistics();
        statistics.Node = NodeId.Of(_cluster.SelfUniqueAddress);
        statistics.StartedAt = _startedAt;
        statistics.LastTurn = Loop.LastTurn;
        statistics.Unstored = Loop.Unstored.All.Count;
        statistics.StoreId = _journal.StoreId;
        return statistics;
    }

    private Task<T> InBackground<T>(string name, Func<Task<T>> write) => Task.Run(() => _fitness.Writers.WatchAsync(name, write));

    private static HashSet<string> NodeIds(IEnumerable<Member> members) => [.. members.Select(member => NodeId.Of(member.UniqueAddress))];

    private sealed record CheckAttempts;
    private sealed record Measure;
    private sealed record DeleteExpired;
    private sealed record FindInUse(IReadOnlySet<string> Ids);
    private sealed record StoreEndedTasks;
    private sealed record EndedTasksStored(long Turn);
    private sealed record SleepersRead(Sleepers? Found);
}
