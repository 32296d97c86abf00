using AgentNet.Agents.Running;
using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Messaging;
using AgentNet.Pools;
using AgentNet.Registry;
using AgentNet.Storage;
using AgentNet.Tasks.Inputs;
using Akka.DependencyInjection;
using Akka.Event;
using Akka.Persistence;

namespace AgentNet.Agents;

/// <summary>
/// The identity and memory of an agent. "greeter-1" belongs to a pool and is in the registry. "greeter@alice" is the conversation of the
/// greeter with Alice: her first message creates it, and it stops when idle. Tasks run in the node's <see cref="Attempts"/>, so they go on
/// when sharding moves this actor to another node.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class AgentActor : ReceivePersistentActor
{
    public const string PersistencePrefix = SystemNames.AgentJournalPrefix;

    // The journal is cut when it is larger than this and than its snapshot. So snapshots take a constant share of the writes, however large they grow.
    private const int MinBytesToCut = 16 << 10;
    private const int BytesPerRow = 200;

    // Readers get the name of a payload first and then read its content, so it must exist a little longer.
    private static readonly TimeSpan TimeToRead = TimeSpan.FromSeconds(10);

    // An attempt stores payloads before the agent refers to them.
    private static readonly TimeSpan TimeToRemember = TimeSpan.FromDays(1);

    private readonly string _id;
    private readonly AgentDefinition? _agent;
    private readonly AgentRegistry _registry;
    private readonly AgentRegions _regions;
    private readonly IActorRef _attempts;
    private readonly ConversationStore _store;
    private readonly AgentJournal _journal = DependencyResolver.For(Context.System).Resolver.GetService<AgentJournal>();
    private readonly Database _database = DependencyResolver.For(Context.System).Resolver.GetService<Database>();
    private readonly LoadedThreads _threads = DependencyResolver.For(Context.System).Resolver.GetService<LoadedThreads>();
    private readonly AgentState _state = new();
    private readonly LoadedThreads.Entry? _loaded;
    private readonly IActorRef? _monitor;
    private readonly InstanceRange? _range;
    private readonly bool _followsNodes;
    private CancellationTokenRegistration _serverWatch;
    private bool _isHealthy = true;
    private AttemptId? _newest;
    private bool _isForgotten;
    private long _forgottenSequenceNr;
    private long _journalBytes;
    private long _snapshotBytes;

    public AgentActor(
        string id,
        AgentCatalog catalog,
        AgentRegistry registry,
        AgentRegions regions,
        MessageReceiver messages,
        ConversationStore conversations,
        IRequiredActor<Attempts> attempts)
    {
        (_id, _agent, _registry, _regions, _attempts, _store) = (id, catalog.Find(id), registry, regions, attempts.ActorRef, conversations);
        if (_agent?.FirstId == id)
        {
            var options = DependencyResolver.For(Context.System).Resolver.GetService<AgentNetOptions>();
            (_range, _followsNodes) = (options.RangeOf(_agent.Name), PoolScaler.FollowsNodes(_agent, options));
        }

        (JournalPluginId, SnapshotPluginId) = AgentPlugins.Of(Context.System);
        RecoverState();

        var self = Self;
        if (AgentId.IsConversation(id)) _loaded = _threads.Add(() => self.Tell(new Unload()));

        // Conversations have no health check of their own: they run the same code as their pool.
        if (_agent?.CheckHealth is not null && !AgentId.IsConversation(id))
            _monitor = Context.ActorOf(DependencyResolver.For(Context.System).Props<HealthMonitor>(_agent), "health");

        Command<WakeAgent>(_ => Publish(hasChanged: false));
        Command<HealthMonitor.Changed>(changed =>
        {
            _isHealthy = changed.IsHealthy;
            PublishChange();
        });
        Command<GetHealth>(query =>
        {
            if (_monitor is null) Sender.Tell(new AgentHealth());
            else _monitor.Forward(query);
        });
        Command<RunAttempt>(run => Run([run]));
        Command<RunAttempts>(several => Run(several.Attempts));
        Command<AgentMessage>(message =>
        {
            _isForgotten = false;
            messages.BeginReceiving(message, _state.Untrusted).PipeTo(Sender, Self);
        });
        Command<SetAgentStatus>(set =>
        {
            if (set.Status == AgentStatus.Active && _state.Status.Status == AgentStatus.Active) ConfirmStatus();
            else PersistAndReply(new AgentStatusSet { Status = set.Status, Reason = set.Reason, Place = _state.Status.Place }, PublishChange);
        });
        Command<PlaceAgent>(place => PersistAndReply(new AgentStatusSet(_state.Status) { Place = place.Node }, PublishChange));
        Command<RestartAgent>(_ =>
        {
            Sleep();
            Sender.Tell(new AgentRestarting());
        });
        Command<ServerChanged>(_ =>
        {
            // The new server may lack the last events.
            if (LastSequenceNr > 0) Sleep();
            else WatchServer();
        });

        // Unlike a poison pill, the second message waits for the writes that other messages have begun meanwhile.
        Command<Unload>(_ => Context.Parent.Tell(new Akka.Cluster.Sharding.Passivate(new Stop())));
        Command<Stop>(_ => Context.Stop(Self));
        Command<ScalePool>(Scale);
        Command<RecallValue>(recall => Sender.Tell(new ValueRemembered { Key = recall.Key, Value = _state.Find(recall.Key) }));
        Command<RememberValue>(Remember);
        Command<RememberTurn>(remember => Remember(remember.Turn));
        CommandAsync<ForgetConversation>(async _ =>
        {
            await conversations.DeleteMemoryAsync(id);
            Sender.Tell(new ConversationForgotten { Turns = _state.History.Count });
            _state.Forget();
            _isForgotten = true;
            _forgottenSequenceNr = LastSequenceNr;
            _journalBytes = _snapshotBytes = 0;
        });
        Command<Leftovers>(found =>
        {
            var needed = _state.FindStored();
            Delete(found.Names.Where(name => !needed.Contains(name) && !ConversationStore.IsBesideJournal(name)));
        });
        CommandAsync<CutJournal>(_ => CutJournalAsync());
    }

    public override string PersistenceId => PersistencePrefix + _id;

    private bool IsCutDue => _journalBytes > Math.Max(MinBytesToCut, _snapshotBytes);

    private bool IsOutdated => _serverWatch.Token.IsCancellationRequested;

    protected override bool AroundReceive(Receive receive, object message)
    {
        var isHandled = base.AroundReceive(receive, message);
        if (_loaded is not null) _threads.Use(_loaded, _snapshotBytes + _journalBytes);
        return isHandled;
    }

    protected override void PostStop()
    {
        if (_loaded is not null) _threads.Remove(_loaded);
        _serverWatch.Dispose();
        base.PostStop();
    }

    private void WatchServer() => _serverWatch = _database.ServerChanged.UnsafeRegister(self => ((IActorRef)self!).Tell(new ServerChanged()), Self);

    /// <summary>The status may come from a write that has failed, and that a failover would lose.</summary>
    private void ConfirmStatus()
    {
        var status = _state.Status;
        _database.ConfirmAsync(CancellationToken.None).PipeTo(
            Sender, success: () => status, failure: _ => new Problem("coordinator-unavailable", "The database confirms no writes. Try again in a moment."));
    }

    private void RecoverState()
    {
        var (snapshotNr, events) = (0L, 0L);
        Recover<SnapshotOffer>(offer =>
        {
            foreach (var value in (offer.Snapshot as StoredAgent)?.Values ?? [(AgentSnapshot)offer.Snapshot])
            {
                if (value is AgentSnapshot snapshot) Restore(snapshot);
                else Apply(value);
            }

            snapshotNr = offer.Metadata.SequenceNr;
        });
        Recover<IMessage>(happened =>
        {
            Apply(happened);
            events++;
        });
        Recover<RecoveryCompleted>(_ =>
        {
            // Events are also missing after a conversation was forgotten. A cut that the last node has begun may have ended only now.
            if (snapshotNr + events < LastSequenceNr && _journal.WasCutAfter(_id, snapshotNr))
                throw new InvalidOperationException($"The journal of {_id} was cut while it was read. Restarting.");

            WatchServer();
            FindLeftovers();
            if (IsCutDue) Self.Tell(new CutJournal());
        });
    }

    private void Restore(AgentSnapshot snapshot)
    {
        _state.Restore(snapshot);
        _snapshotBytes = snapshot.CalculateSize();
    }

    private string? Apply(IMessage happened)
    {
        _journalBytes += BytesPerRow + happened.CalculateSize();
        return _state.Apply(happened);
    }

    /// <summary>Other messages wait meanwhile, so that no snapshot brings back a conversation that is being forgotten.</summary>
    private async Task CutJournalAsync()
    {
        if (!IsCutDue || IsOutdated) return;

        var snapshot = _state.ToSnapshot();
        _snapshotBytes = snapshot.CalculateSize();
        _journalBytes = 0;
        try
        {
            await NodeFitness.Of(Context.System).Writers.WatchAsync("the snapshots of agents", () => _journal.CutAsync(_id, LastSequenceNr, snapshot));
        }
        catch (Exception error)
        {
            // A restart would only try the same again.
            Log.Warning(error, "The snapshot of {0} was not stored. Its journal is cut with the next one.", _id);
        }
    }

    private void PublishChange() => Publish(hasChanged: true);

    private void Publish(bool hasChanged)
    {
        if (_agent is null || _registry.View.IsSurplus(_id))
        {
            // During an update another version may have this agent. It starts there as soon as sharding has moved it.
            if (_agent is not null || !_registry.IsUpdating) _registry.Remove(_id);
            Sleep();
            return;
        }

        var status = _state.Status.Status == AgentStatus.Active && !_isHealthy ? AgentStatus.Unhealthy : _state.Status.Status;

        // The first agent stores the size of the pool.
        var usualSize = Math.Max(_agent.Identity.Instances, _followsNodes ? _state.PoolSizeForNodes : 0);
        var poolSize = _id != _agent.FirstId ? 0 : _range?.Clamp(_state.PoolSize) ?? (_state.PoolSize > 0 ? _state.PoolSize : usualSize);
        _registry.Publish(_id, _agent, status, poolSize, _state.Status.Place, hasChanged);
    }

    private void Scale(ScalePool scale)
    {
        if (_range is { } range && range.Clamp(scale.Size) != scale.Size)
            Sender.Tell(new Problem("invalid-request", $"AgentNet:Pools:{_agent!.Name}:Instances is {range}. For {scale.Size} agents, change that setting."));
        else if (scale.IsForNodes && _state.PoolSize > 0)
            Sender.Tell(new Problem("invalid-request", $"An operator has given {_agent!.Name} the size {_state.PoolSize}."));
        else if (scale.Size == 0)
            PersistAndReply(new PoolScaled { SizeForNodes = Math.Max(_state.PoolSize, _state.PoolSizeForNodes) }, PublishChange);
        else
            PersistAndReply(scale.IsForNodes ? new PoolScaled { SizeForNodes = scale.Size } : new PoolScaled { Size = scale.Size }, PublishChange);
    }

    private void Run(IEnumerable<RunAttempt> runs)
    {
        ConversationTurn[] history = [.. _state.History];
        var starts = runs.Where(Accept).Select(run => new Attempts.Start(_state.AddMarkTo(run), history)).ToList();
        var hasTranscript = AgentId.IsConversation(_id) && starts.Exists(start => start.Run.Task.Input?.ContentType == ChatInput.ContentType);
        foreach (var routed in starts.Where(start => start.Run.Route is not null)) HandOvers.Send(Context.System, routed.Run, history);
        starts.RemoveAll(start => start.Run.Route is not null);
        if (starts.Count > 0) _attempts.Forward(starts);

        // Conversations are listed, forgotten and expired by their journals. A transcript exists even if its first answer waits or fails.
        // An opening must first check that its conversation was not deleted.
        if (LastSequenceNr == _forgottenSequenceNr && hasTranscript) Begin();
    }

    /// <summary>Stores the value that the attempt would otherwise store with a second event.</summary>
    private void Begin()
    {
        var value = DependencyResolver.For(Context.System).Resolver.GetService<PayloadStore>().Seal(_id, Payload.FromObject(true));
        Persist(new ValueRemembered { Key = AgentRunner.BegunKey, Value = value }, begun => Apply(begun));
    }

    private bool Accept(RunAttempt run)
    {
        if (_agent is null && run.Route is null)
        {
            // In the middle of an update, the coordinator knows this agent from another version.
            RejectForVersion(run, "unknown-agent", $"This build has no agent {AgentId.PoolOf(_id)}.");
            Sleep();
        }
        else if (run.Route is null && IsInOtherVersion(run.Task.Capability))
        {
            RejectForVersion(run, VersionRoute.NotInVersion, $"In this build, {AgentId.PoolOf(_id)} does not offer '{run.Task.Capability}'.");
        }
        else if (_state.Status.Status != AgentStatus.Active)
        {
            Reject(run, "agent-inactive", $"{_id} takes no work: {_state.Status.Reason}");
        }
        else if (run.Route is null && run.Node != "" && run.Node != NodeId.Of(Cluster.Get(Context.System).SelfUniqueAddress))
        {
            Reject(run, "agent-moved", $"{_id} has moved to a node where nothing is reserved for the task.");
        }
        else if (_newest is null || !AgentId.IsConversation(_id) || !_newest.Token.IsNewerThan(run.Attempt.Token))
        {
            (_newest, _isForgotten) = (run.Attempt, false);
            return true;
        }

        return false;
    }

    private void Reject(RunAttempt run, string code, string message) =>
        Sender.Tell(new AttemptRejected { Attempt = run.Attempt, Problem = new Problem(code, message) });

    private void RejectForVersion(RunAttempt run, string code, string message)
    {
        var version = DependencyResolver.For(Context.System).Resolver.GetService<AgentNetOptions>().Version;
        Sender.Tell(new AttemptRejected { Attempt = run.Attempt, Problem = new Problem(code, message), LackingOwnVersion = version });
    }

    private bool IsInOtherVersion(string capability) => AgentId.IsConversation(_id) && _agent!.Find(capability) is null && _registry.IsUpdating
        && _registry.View.Agents.Any(other => other.Name == _agent.Name && other.Capabilities.Contains(capability));

    private void Remember(RememberValue remember)
    {
        var remembered = new ValueRemembered { Key = remember.Key, Value = remember.Value };

        // An attempt that started before the conversation was deleted may not know yet that it is cancelled.
        if (_isForgotten) Sender.Tell(remembered);
        else PersistAndReply(remembered);
    }

    private void Remember(ConversationTurn turn)
    {
        // Two attempts at the same turn may both finish. The first answer counts, and both report it.
        if (_state.History.FirstOrDefault(known => known.TaskId == turn.TaskId) is { } known)
        {
            Sender.Tell(known);
            return;
        }

        // A cancelled turn may finish after the next one has started. It gets no answer, and the coordinator is about to cancel it on its node.
        if (_isForgotten || (_newest is not null && _newest.TaskId != turn.TaskId)) return;

        // The turn may follow one that was forgotten, or that the database has lost. Its attempt asks again, until it is cancelled.
        if (IsOutdated || turn.EarlierTurns > _state.History.Count) return;

        PersistAndReply(turn);
    }

    private void PersistAndReply(IMessage happened, Action? then = null) => Persist(happened, _ =>
    {
        if (Apply(happened) is { } replaced) Delete([replaced]);
        then?.Invoke();
        Sender.Tell(happened);
        if (IsCutDue) Self.Tell(new CutJournal());
    });

    /// <summary>Finds payloads that an attempt has stored before its process died, so that this agent never referred to them.</summary>
    private void FindLeftovers()
    {
        if (!_state.IsEmpty) Task.Run(() => _store.FindPayloadsAsync(_id, before: DateTimeOffset.UtcNow - TimeToRemember)).PipeTo(Self, success: names => new Leftovers(names));
    }

    /// <summary>Deletes payloads later. If that fails, <see cref="FindLeftovers"/> finds them at the next start.</summary>
    private void Delete(IEnumerable<string> payloads)
    {
        var names = payloads.ToList();
        if (names.Count > 0) Task.Delay(TimeToRead).ContinueWith(_ => _store.DeletePayloadsAsync(_id, names), TaskScheduler.Default);
    }

    private static void Sleep() => Context.Parent.Tell(new Akka.Cluster.Sharding.Passivate(PoisonPill.Instance));

    private sealed record ServerChanged;

    private sealed record Leftovers(IReadOnlyList<string> Names);

    private sealed record CutJournal;

    private sealed record Unload;

    private sealed record Stop;
}
