using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.CompilerServices;
using AgentNet.Agents;
using AgentNet.Common;
using AgentNet.Common.Compatibility;
using AgentNet.Messages;
using AgentNet.Replication;
using AgentNet.Workers;
using Akka.DistributedData;

namespace AgentNet.Registry;

/// <summary>The registry of all agents and their capabilities. Every node has it in memory.</summary>
public sealed class AgentRegistry([OfNode] ActorSystem system, AgentNetOptions options, TimeProvider clock)
{
    private static readonly TimeSpan TimeToAnswer = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan TimeToJoin = TimeSpan.FromSeconds(10);

    // Timers of .NET end after 49 days at the latest.
    private static readonly TimeSpan LongestTimeout = TimeSpan.FromDays(49);

    private readonly ConcurrentDictionary<string, DateTimeOffset> _nodesSeenAt = [];
    private readonly SemaphoreSlim _refreshing = new(1);
    private readonly Lock _viewLock = new();
    private long _refreshedAt;
    private bool _isAlone;
    private volatile RegistryView _view = RegistryView.Empty;
    private volatile TaskCompletionSource _change = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile Nodes _nodes = new(new ClusterEvent.CurrentClusterState(), [], []);

    public AgentRegistry([OfNode] ActorSystem system, AgentNetOptions options)
        : this(system, options, TimeProvider.System)
    {
    }

    public RegistryView View => _view;

    internal ExpectedAgents Expected { get; } = new();

    /// <summary>The registry stays empty while this node waits for its store.</summary>
    internal NodeWait Wait => NodeWait.Of(system);

    /// <summary>Whether this node has received the registry from the others since it joined.</summary>
    public bool IsComplete
    {
        get;
        internal set
        {
            field = value;
            ReportChange();
        }
    }

    /// <summary>The status of an agent: the last one that its node has written, or disconnected when that node is gone or unreachable.</summary>
    public AgentStatus StatusOf(RegisteredAgent agent) =>
        agent.Status == AgentStatus.Removed || agent.IsWorker || IsReachable(agent.Node) ? agent.Status : AgentStatus.Disconnected;

    public Availability AvailabilityOf(RegisteredAgent agent) => StatusOf(agent) switch
    {
        AgentStatus.Disconnected or AgentStatus.Removed => Availability.Offline,
        AgentStatus.Inactive when options.Has(Change.PausedAgentsAreOffline) => Availability.Offline,
        AgentStatus.Unhealthy => Availability.Unhealthy,
        _ => agent.HasHealthCheck ? Availability.Healthy : Availability.Unknown,
    };

    /// <summary>When the agent, or the node that it lived on, was last connected; null when that is unknown.</summary>
    public DateTimeOffset? LastSeenOf(RegisteredAgent agent)
    {
        if (StatusOf(agent) != AgentStatus.Disconnected) return clock.GetUtcNow();
        if (agent.SeenAt > 0) return DateTimeOffset.FromUnixTimeMilliseconds(agent.SeenAt);
        return _nodesSeenAt.TryGetValue(agent.Node, out var seenAt) ? seenAt : null;
    }

    internal bool IsReachable(string node) => CurrentNodes().Reachable.Contains(node);

    /// <summary>The name of the node that an agent runs on; null when that node is gone.</summary>
    public string? NodeNameOf(RegisteredAgent agent) => agent.IsWorker ? NodeId.Outside : CurrentNodes().Names.GetValueOrDefault(agent.Node);

    /// <param name="name">The name of the node, its address, or its id.</param>
    public Member FindNode(string name)
    {
        var members = Cluster.Get(system).State.Members;
        return members.FirstOrDefault(member => name == NodeId.NameOf(member) || name == member.Address.ToString() || name == NodeId.Of(member.UniqueAddress))
            ?? throw new AgentNetException("unknown-member", $"There is no node '{name}'. There is {string.Join(", ", members.Select(NodeId.NameOf).Order())}.");
    }

    /// <summary>Waits until a condition is met, for example that an agent has registered. Checks it again whenever an agent or a node has changed.</summary>
    /// <returns>False if the condition was not met in time.</returns>
    public async Task<bool> WaitUntilAsync(Func<bool> isMet, TimeSpan timeout, CancellationToken cancellationToken = default)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        end.CancelAfter(timeout < LongestTimeout ? timeout : Timeout.InfiniteTimeSpan);
        while (true)
        {
            // Read before the condition is checked, so that no change is missed.
            var change = _change.Task;
            if (isMet()) return true;

            await change.WaitAsync(end.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
            if (end.IsCancellationRequested) return isMet();
        }
    }

    /// <summary>Returns all present agents as added, and then each change. An agent that no longer passes the filter is reported as removed.</summary>
    public async IAsyncEnumerable<AgentChange> WatchAsync(
        Func<RegisteredAgent, bool>? fits = null, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        var known = new Dictionary<string, AgentChange>();
        var seen = ((RegistryView?)null, (Nodes?)null);
        while (await WaitUntilAsync(() => seen != (View, CurrentNodes()), Timeout.InfiniteTimeSpan, cancellationToken))
        {
            seen = (View, CurrentNodes());
            var present = View.Agents.Where(agent => fits?.Invoke(agent) != false).ToDictionary(agent => agent.Id);
            foreach (var gone in known.Values.Where(one => !present.ContainsKey(one.Agent.Id)).ToList())
            {
                known.Remove(gone.Agent.Id);
                yield return gone with { Kind = AgentChangeKind.Removed, Status = AgentStatus.Removed };
            }

            foreach (var (id, agent) in present.OrderBy(one => one.Key, StringComparer.Ordinal))
            {
                var before = known.GetValueOrDefault(id);
                var now = new AgentChange(before is null ? AgentChangeKind.Added : AgentChangeKind.Updated, agent, StatusOf(agent));
                if (now.IsSameAs(before)) continue;

                known[id] = now;
                yield return now;
            }
        }
    }

    /// <summary>
    /// Waits until this node has joined its network, and reads the registry of the other nodes. Afterwards the view includes agents that have
    /// just registered at one of them.
    /// </summary>
    internal async Task RefreshAsync(CancellationToken cancellationToken)
    {
        if (_isAlone) return;

        Wait.ThrowIfWaiting();
        var askedAt = Stopwatch.GetTimestamp();
        await WaitUntilAsync(() => IsComplete, TimeToJoin, cancellationToken);

        // Callers that are waiting share one answer.
        await _refreshing.WaitAsync(cancellationToken);
        try
        {
            if (_refreshedAt >= askedAt) return;

            var beganAt = Stopwatch.GetTimestamp();
            var replicator = DistributedData.Get(system).Replicator;
            await Task.WhenAll(BucketKey<AgentBucket>.All.Select(async key =>
            {
                var answer = await replicator.Ask<IGetResponse>(Dsl.Get(key, new ReadAll(TimeToAnswer)), 2 * TimeToAnswer, cancellationToken);
                if (answer.IsSuccessful) Merge(key, answer.Get(key));
            }));
            _refreshedAt = beganAt;
        }
        catch (AskTimeoutException)
        {
            // The view is then as new as gossip has made it.
        }
        finally
        {
            _refreshing.Release();
        }
    }

    /// <summary>Keeps the registry in this object only. Test networks share one actor system, and must not see each other's agents.</summary>
    internal void StandAlone()
    {
        _isAlone = true;
        IsComplete = true;
    }

    internal void Merge(BucketKey<AgentBucket> key, AgentBucket bucket)
    {
        lock (_viewLock) _view = _view.Merge(key.Number, bucket);
        ReportChange();
    }

    /// <summary>Makes <see cref="WaitUntilAsync"/> check its conditions again.</summary>
    internal void ReportChange() => Interlocked.Exchange(ref _change, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();

    /// <summary>Whether nodes of this program run different versions of it, which may have different agents.</summary>
    public bool IsUpdating => IsBeingUpdated(options.Service);

    internal bool IsBeingUpdated(string service) => Cluster.Get(system).State.Members
        .Where(member => member.HasRole(service)).Select(member => member.AppVersion.Version).Distinct().Skip(1).Any();

    /// <summary>Registers an agent. Each agent calls this for itself at every wake-up. Only changes are written, since each is sent to every node.</summary>
    public void Publish(string id, AgentDefinition agent, AgentStatus status, int poolSize = 0) => Publish(id, agent, status, poolSize, place: "", hasChanged: false);

    /// <param name="place">The node where an operator has put the agent.</param>
    /// <param name="hasChanged">Writes the entry even if the view has the same, since the view may still lack the change before this one.</param>
    internal void Publish(string id, AgentDefinition agent, AgentStatus status, int poolSize, string place, bool hasChanged)
    {
        if (!hasChanged && View.Find(id) is { } known && known.Node == Self && known.Place == place
            && known.Status == status && known.DescriptorHash == agent.DescriptorHash && known.PoolSize == poolSize) return;

        var entry = new RegisteredAgent
        {
            Id = id,
            Name = agent.Name,
            Service = options.Service,
            Status = status,
            Capabilities = { agent.Descriptor.Capabilities.Select(capability => capability.Name) },
            Tags = { agent.Identity.Tags },
            Version = agent.Identity.Version,
            MaxConcurrency = agent.Identity.MaxConcurrency,
            DescriptorHash = agent.DescriptorHash,
            PoolSize = poolSize,
            Place = place,
            HasHealthCheck = agent.CheckHealth is not null,
        };
        if (agent.Descriptor.HasWeight) entry.Weight = agent.Descriptor.Weight;
        Write(entry);
    }

    /// <summary>Registers a worker. The <see cref="WorkerManager"/> calls this, because workers run on no node.</summary>
    public void Publish(RegisteredAgent worker) => Write(worker.Clone());

    internal void SeeNodes()
    {
        foreach (var node in CurrentNodes().Reachable) _nodesSeenAt[node] = clock.GetUtcNow();
    }

    /// <summary>Writes down when an agent was last seen, since its program runs nowhere and cannot do so.</summary>
    internal void SaveLastSeen(RegisteredAgent agent)
    {
        // If no node remembers it, the last change is known.
        var entry = agent.Clone();
        entry.SeenAt = LastSeenOf(agent)?.ToUnixTimeMilliseconds() ?? agent.Revision;

        // The view may be outdated, as on a leader that has just joined. So this entry is dated back, and loses to every later change.
        var writtenAt = DateTimeOffset.FromUnixTimeMilliseconds(agent.Revision);
        Update(agent.Id, bucket => bucket.Entries.GetValueOrDefault(agent.Id)?.Revision > agent.Revision ? bucket : bucket.With(entry, writtenAt));
    }

    /// <summary>Marks an agent as removed. The entry itself is kept for a while, so that an older one cannot return from another node.</summary>
    public void Remove(string id)
    {
        if (View.Find(id) is not { Status: not AgentStatus.Removed } known) return;

        var entry = known.Clone();
        (entry.Status, entry.PoolSize) = (AgentStatus.Removed, 0);
        Write(entry);
    }

    private string Self => NodeId.Of(Cluster.Get(system).SelfUniqueAddress);

    private void Write(RegisteredAgent entry)
    {
        entry.Node = Self;
        if (_isAlone)
        {
            lock (_viewLock) _view = _view.With(entry, clock.GetUtcNow());
            ReportChange();
            return;
        }

        Update(entry.Id, bucket => bucket.With(entry, clock.GetUtcNow()));
    }

    private void Update(string id, Func<AgentBucket, AgentBucket> change) =>
        DistributedData.Get(system).Replicator.Tell(Dsl.Update(BucketKey<AgentBucket>.For(id), AgentBucket.Empty, WriteLocal.Instance, change));

    private Nodes CurrentNodes()
    {
        // Cached, since it is used for every agent of a list and for every message.
        var state = Cluster.Get(system).State;
        if (_nodes.State.Members != state.Members || _nodes.State.Unreachable != state.Unreachable)
        {
            _nodes = new Nodes(
                state,
                state.Members.ToDictionary(member => NodeId.Of(member.UniqueAddress), NodeId.NameOf),
                [.. state.Members.Except(state.Unreachable).Select(member => NodeId.Of(member.UniqueAddress))]);
        }

        return _nodes;
    }

    private sealed record Nodes(ClusterEvent.CurrentClusterState State, Dictionary<string, string> Names, HashSet<string> Reachable);
}
