using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Replication;
using AgentNet.Storage;
using Akka.DistributedData;
using Akka.Event;

namespace AgentNet.State;

/// <summary>
/// Connects the shared state of a node with the store. A node that forms a network loads the durable keys. Every node stores the durable
/// changes that are missing in the store: the node that wrote them may have died while the database was unavailable.
/// </summary>
internal sealed class StateKeeper : ReceiveActor, IWithTimers
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    // The node that writes a change stores it at once. The others check a moment later.
    private static readonly TimeSpan StoreDelay = TimeSpan.FromSeconds(1);

    // Set once a node of this network has loaded the store. From then on the nodes are ahead of the store. Loading it again after an outage of
    // the database would bring back keys that were deleted meanwhile.
    private static readonly FlagKey IsLoaded = new("state-loaded");

    private readonly IActorRef _replicator = DistributedData.Get(Context.System).Replicator;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly Dictionary<string, StateBucket> _seen = [];
    private readonly Dictionary<string, StateField> _changed = [];
    private readonly StateStore _store;
    private readonly TimeProvider _clock;
    private bool _mustLoad;

    public StateKeeper(StateStore store, TimeProvider clock, TaskCompletionSource isComplete)
    {
        (_store, _clock) = (store, clock);
        ReceiveAsync<Join>(async _ =>
        {
            if (!await TryJoinAsync())
            {
                Timers.StartSingleTimer("join", new Join(), RetryDelay);
                return;
            }

            isComplete.TrySetResult();
            foreach (var key in BucketKey<StateBucket>.All) _replicator.Tell(Dsl.Subscribe(key, Self));
        });
        Receive<Changed>(change => Note(change.Key.Id, change.Get((BucketKey<StateBucket>)change.Key)));
        ReceiveAsync<Store>(_ => StoreAsync());

        var self = Self;
        Cluster.Get(Context.System).RegisterOnMemberUp(() => self.Tell(new Join()));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    private async Task<bool> TryJoinAsync()
    {
        try
        {
            // The replicator also merges the answers of the other nodes into this node's state.
            var flag = await ReadAsync(IsLoaded);
            var answers = await Task.WhenAll(BucketKey<StateBucket>.All.Select(ReadAsync));
            _mustLoad |= !flag.IsSuccessful || answers.Any(answer => answer.IsFailure);
            if (_mustLoad) await LoadAsync();
            await _replicator.Ask<IUpdateResponse>(Dsl.Update(IsLoaded, Flag.False, WriteLocal.Instance, flag => flag.SwitchOn()), Patience);
            return true;
        }
        catch (Exception failure)
        {
            _log.Warning(failure, "The shared state could not be loaded. Trying again.");
            return false;
        }
    }

    private Task<IGetResponse> ReadAsync<T>(IKey<T> key)
        where T : class, IReplicatedData<T> => _replicator.Ask<IGetResponse>(Dsl.Get(key, new ReadAll(Patience)), 2 * Patience);

    private async Task LoadAsync()
    {
        foreach (var fields in _store.Load(_clock.GetUtcNow()).GroupBy(field => BucketKey<StateBucket>.For(field.Key)))
        {
            var stored = StateBucket.FromMessage(new StateFields { Fields = { fields } });
            await _replicator.Ask<IUpdateResponse>(Dsl.Update(fields.Key, StateBucket.Empty, WriteLocal.Instance, bucket => bucket.Merge(stored)), Patience);
        }
    }

    private void Note(string key, StateBucket bucket)
    {
        var seen = _seen.GetValueOrDefault(key, StateBucket.Empty).Entries;
        _seen[key] = bucket;
        foreach (var (id, field) in bucket.Entries)
            if (field.Versions.Any(version => version.Durable) && !field.Equals(seen.GetValueOrDefault(id))) _changed[id] = field;
        if (_changed.Count > 0 && !Timers.IsTimerActive("store")) Timers.StartSingleTimer("store", new Store(), StoreDelay);
    }

    private async Task StoreAsync()
    {
        try
        {
            await NodeFitness.Of(Context.System).Writers.WatchAsync("the shared state", () => _store.SaveMissingAsync(_changed.Values));
            _changed.Clear();
        }
        catch (Exception away)
        {
            _log.Debug("{0} durable fields of the shared state are not stored yet: {1}", _changed.Count, away.Message);
            Timers.StartSingleTimer("store", new Store(), RetryDelay);
        }
    }

    private sealed record Join;
    private sealed record Store;
}
