using System.Data.Common;
using System.Runtime.CompilerServices;
using System.Threading.Channels;
using AgentNet.Agents;
using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Replication;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tenants;
using Akka.DistributedData;

namespace AgentNet.State;

/// <summary>
/// Values, counters, sets and maps that every node keeps in memory. Writes at the same time do not lose each other. All keys are
/// lost when all nodes stop, except durable ones. A key stays durable once it was written with "durable".
/// </summary>
#pragma warning disable CS9113 // The constructor is released, so it keeps the parameter "format".
public sealed partial class SharedState([OfNode] ActorSystem system, StateStore store, StoreFormat format, TimeProvider clock)
#pragma warning restore CS9113
{
    private const int MaxValueSize = 16 << 10;
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private readonly TaskCompletionSource _isComplete = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly string _node = NodeId.Of(Cluster.Get(system).SelfUniqueAddress);

    private string _writer = "";
    private bool _isForAgent;
    private Lazy<IActorRef>? _ownReplicator;

    private IActorRef Replicator => _ownReplicator?.Value ?? DistributedData.Get(system).Replicator;

    /// <summary>Returns the same state for a named writer, such as "writer-1". The name is stored with every value that is written through it.</summary>
    public SharedState As(string writer)
    {
        var state = (SharedState)MemberwiseClone();
        state._writer = writer;
        return state;
    }

    /// <summary>Returns the same state for an agent. An agent may take its keys from its input, so it cannot change those of the network.</summary>
    internal SharedState ForAgent(string agentId)
    {
        var state = As(agentId);
        state._isForAgent = true;
        return state;
    }

    /// <summary>Returns null if the key does not exist.</summary>
    public async Task<StateEntry?> FindAsync(string key, StateConsistency consistency = default, CancellationToken cancellationToken = default)
    {
        var id = Check(key);
        var known = await ReadAsync(BucketKey<StateBucket>.For(id), consistency, cancellationToken);
        if (consistency == StateConsistency.Stored) known = await AddStoredAsync(known, id, cancellationToken);
        return StateEntry.Of(key, known.Find(id));
    }

    /// <summary>Returns the value of a key. If several were written at the same time, returns the last one, unless you pass a function that merges them.</summary>
    public async Task<T?> GetAsync<T>(
        string key, StateConsistency consistency = default, Func<T, T, T>? merge = null, CancellationToken cancellationToken = default) =>
        await FindAsync(key, consistency, cancellationToken) is { } entry ? entry.Get(merge: merge) : default;

    public Task SetAsync<T>(string key, T value, StateConsistency consistency = default, bool durable = false, CancellationToken cancellationToken = default) =>
        PutAsync(key, StateKind.Value, "", ToJson(key, value), consistency, durable, cancellationToken);

    /// <summary>Adds to a counter, and returns the sum that this node knows. Do not repeat the call after the error state-unconfirmed: it has counted.</summary>
    public async Task<long> IncrementAsync(
        string key, long by = 1, StateConsistency consistency = default, bool durable = false, CancellationToken cancellationToken = default)
    {
        var written = await WriteAsync(key, StateKind.Counter, (bucket, id, now, isDurable) => bucket.WithCount(id, by, _node, now, isDurable), consistency, durable, cancellationToken);
        return written!.Count;
    }

    /// <summary>Adds an element to a set. If another node removes it at the same time, it stays.</summary>
    public Task AddAsync<T>(string key, T element, StateConsistency consistency = default, bool durable = false, CancellationToken cancellationToken = default) =>
        PutAsync(key, StateKind.Set, ToJson(key, element).ToStringUtf8(), ByteString.Empty, consistency, durable, cancellationToken);

    public Task RemoveAsync<T>(string key, T element, StateConsistency consistency = default, CancellationToken cancellationToken = default) =>
        PutAsync(key, StateKind.Set, ToJson(key, element).ToStringUtf8(), null, consistency, isDurable: false, cancellationToken);

    /// <summary>Writes one field of a map. Writes of other fields at the same time are kept.</summary>
    public Task SetFieldAsync<T>(
        string key, string name, T value, StateConsistency consistency = default, bool durable = false, CancellationToken cancellationToken = default) =>
        PutAsync(key, StateKind.Map, name, ToJson(key, value), consistency, durable, cancellationToken);

    public Task DeleteFieldAsync(string key, string name, StateConsistency consistency = default, CancellationToken cancellationToken = default) =>
        PutAsync(key, StateKind.Map, name, null, consistency, isDurable: false, cancellationToken);

    /// <summary>Deletes a key, which may be written again. Values that others write at the same time are kept.</summary>
    public Task DeleteAsync(string key, StateConsistency consistency = default, CancellationToken cancellationToken = default) =>
        WriteAsync(key, kind: null, (bucket, id, now, _) => bucket.Without(id, _node, now), consistency, isDurable: false, cancellationToken);

    /// <summary>Returns all entries that this node knows, in the order of their keys.</summary>
    public async Task<IReadOnlyList<StateEntry>> ListAsync(string prefix = "", CancellationToken cancellationToken = default)
    {
        var tenant = Tenant.Current;
        var buckets = await Task.WhenAll(BucketKey<StateBucket>.All.Select(key => ReadAsync(key, StateConsistency.Local, cancellationToken)));
        return [.. buckets.SelectMany(bucket => bucket.Entries.Values)
            .Where(field => tenant.Lists(field.Key) && TenantId.Remove(tenant.Name, field.Key).StartsWith(prefix, StringComparison.Ordinal))
            .GroupBy(field => TenantId.Remove(tenant.Name, field.Key))
            .Select(fields => StateEntry.Of(fields.Key, fields))
            .OfType<StateEntry>()
            .OrderBy(entry => entry.Key, StringComparer.Ordinal)];
    }

    /// <summary>Returns the current entry and each change from then on; null while the key does not exist. Of changes in quick succession, it may return only the last.</summary>
    public IAsyncEnumerable<StateEntry?> WatchAsync(string key, CancellationToken cancellationToken = default) => WatchAsync(key, Check(key), cancellationToken);

    private async IAsyncEnumerable<StateEntry?> WatchAsync(string key, string id, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var place = BucketKey<StateBucket>.For(id);
        var changes = Channel.CreateBounded<StateBucket>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropOldest });
        var replicator = Replicator;
        var watcher = system.ActorOf(Props.Create(() => new StateWatcher(replicator, place, changes.Writer)));
        try
        {
            changes.Writer.TryWrite(await ReadAsync(place, StateConsistency.Local, cancellationToken));
            List<StateField>? last = null;
            await foreach (var bucket in changes.Reader.ReadAllAsync(cancellationToken))
            {
                // Another key in the same bucket may have changed.
                var fields = bucket.Find(id).ToList();
                if (last is not null && fields.SequenceEqual(last)) continue;

                last = fields;
                yield return StateEntry.Of(key, fields);
            }
        }
        finally
        {
            system.Stop(watcher);
        }
    }

    /// <summary>Loads the durable keys from the store, and stores their changes.</summary>
    internal void Restore() => system.ActorOf(Props.Create(() => new StateKeeper(store, clock, _isComplete)), "state");

    /// <summary>Starts empty, with a replicator of its own. Test networks share one actor system, and must not see each other's state.</summary>
    internal void StandAlone(Lazy<IActorRef> replicator)
    {
        _ownReplicator = replicator;
        _isComplete.SetResult();
    }

    private Task PutAsync(
        string key, StateKind kind, string name, ByteString? value, StateConsistency consistency, bool isDurable, CancellationToken cancellationToken) =>
        WriteAsync(key, kind, (bucket, id, now, durable) => bucket.With(id, kind, name, value, _node, now, durable, _writer), consistency, isDurable, cancellationToken);

    private async Task<StateEntry?> WriteAsync(
        string key,
        StateKind? kind,
        Func<StateBucket, string, DateTimeOffset, bool, StateBucket> change,
        StateConsistency consistency,
        bool isDurable,
        CancellationToken cancellationToken)
    {
        await WaitUntilCompleteAsync(cancellationToken);
        var (id, written) = (CheckWritable(key), StateBucket.Empty);
        var level = consistency switch
        {
            StateConsistency.Local => (IWriteConsistency)WriteLocal.Instance,
            StateConsistency.All => new WriteAll(Patience),
            _ => new WriteMajority(Patience),
        };
        var answer = await AskAsync<IUpdateResponse>(
            Dsl.Update(BucketKey<StateBucket>.For(id), StateBucket.Empty, level, bucket => written = Change(bucket)), cancellationToken);
        if (answer is ModifyFailure { Cause: var refused }) throw refused as AgentNetException ?? refused;

        // Deleting a key that does not exist produces no delta.
        if (written.Delta is { } delta)
            await SaveAsync(key, [.. delta.Entries.Values.Where(field => field.Versions.Any(version => version.Durable))], cancellationToken);

        return answer is { IsSuccessful: true }
            ? StateEntry.Of(key, written.Find(id))
            : throw new AgentNetException("state-unconfirmed", $"'{key}' is written on this node, but too few others have confirmed it within {Patience.TotalSeconds:0} s. They receive it once they can be reached, unless this node dies first.");

        // The replicator calls this for one change at a time.
        StateBucket Change(StateBucket bucket)
        {
            var entry = StateEntry.Of(key, bucket.Find(id));
            if (kind is not null) CheckKind(entry, key, kind.Value);

            var next = change(bucket, id, clock.GetUtcNow(), isDurable || entry?.IsDurable == true);
            if (kind is not null) CheckRoom(next, key);
            return next;
        }
    }

    private static void CheckKind(StateEntry? entry, string key, StateKind kind)
    {
        if (entry is not null && entry.Kind != kind)
            throw new AgentNetException("wrong-kind", $"'{key}' is a {entry.Kind.ToString().ToLowerInvariant()}. Delete it first, or choose another key.");
    }

    private static void CheckRoom(StateBucket next, string key)
    {
        if (next.ToMessage().CalculateSize() > StateBucket.MaxSize)
            throw new AgentNetException("state-full", $"There is no room for '{key}': it shares {StateBucket.MaxSize >> 10} KiB with some other keys. Delete keys that are no longer needed, or store large data elsewhere and share its location.");
    }

    private async Task SaveAsync(string key, IReadOnlyList<StateField> fields, CancellationToken cancellationToken)
    {
        try
        {
            await store.SaveAsync(fields, cancellationToken);
        }
        catch (DbException)
        {
            // The write cannot be undone, since other nodes have it already. The StateKeeper of each node stores it later.
            throw new AgentNetException("state-unconfirmed", $"'{key}' is written on the nodes, but the database is unavailable. It will be stored once the database is back, unless all nodes stop first.");
        }
    }

    /// <summary>Waits until the node is in its network. Before that it would be a majority by itself, and confirm writes that no other node has.</summary>
    private async Task WaitUntilCompleteAsync(CancellationToken cancellationToken)
    {
        NodeWait.Of(system).ThrowIfWaiting();
        try
        {
            await _isComplete.Task.WaitAsync(Patience, clock, cancellationToken);
        }
        catch (TimeoutException)
        {
            throw new AgentNetException("state-unavailable", "This node has not joined its cluster yet, so it neither reads nor writes shared state. Try again in a moment, or at another node.");
        }
    }

    private async Task<StateBucket> ReadAsync(BucketKey<StateBucket> key, StateConsistency consistency, CancellationToken cancellationToken)
    {
        await WaitUntilCompleteAsync(cancellationToken);
        var level = consistency switch
        {
            StateConsistency.Local => (IReadConsistency)ReadLocal.Instance,
            StateConsistency.All => new ReadAll(Patience),
            _ => new ReadMajority(Patience),
        };
        var answer = await AskAsync<IGetResponse>(Dsl.Get(key, level), cancellationToken);
        return answer is { IsSuccessful: true } ? answer.Get(key)
            : answer is null or { IsFailure: true } ? throw new AgentNetException("state-unavailable", $"Too few nodes have answered within {Patience.TotalSeconds:0} s. Try again, or read what this node knows with the consistency 'local'.")
            : StateBucket.Empty;
    }

    /// <summary>Returns null if the replicator of this node does not answer, which happens on a very busy machine.</summary>
    private Task<T?> AskAsync<T>(object request, CancellationToken cancellationToken)
        where T : class => Replicator.AskOrNullAsync<T>(request, 2 * Patience, cancellationToken);

    /// <summary>Returns the key with its tenant.</summary>
    private static string Check(string key) => Tenant.Current.EnterShared(key) is var id && TaskRequestRules.IsValidId(id.Replace(':', '.'))
        ? id
        : throw new AgentNetException("invalid-id", $"'{key}' is not a key. Use 1 to {TaskRequestRules.MaxIdLength} letters, digits, '.', '_', '-' and ':'.");

    private string CheckWritable(string key) => Check(key) is var id && !((_isForAgent || Tenant.Current.IsConfined) && SystemNames.IsStateKey(id))
        ? id
        : throw new PermanentTaskException("key-reserved", $"The cluster uses the key '{key}' itself. Choose another key.");

    private static ByteString ToJson<T>(string key, T value)
    {
        var json = JsonSerializer.SerializeToUtf8Bytes(value, AgentJson.Options);
        return json.Length <= MaxValueSize
            ? UnsafeByteOperations.UnsafeWrap(json)
            : throw new AgentNetException("payload-too-large", $"The value of '{key}' has {json.Length} bytes, and every node would keep it in memory. Use at most {MaxValueSize >> 10} KiB. Store larger data elsewhere and share its location.");
    }
}
