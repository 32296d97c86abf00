using AgentNet.Messages;
using AgentNet.Registry;

namespace AgentNet.Agents;

/// <summary>Keeps all agents of the pools running by sending them messages, since sharding starts an agent on its first message. Every node does so, in case others die.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class PoolKeeper : ReceiveActor, IWithTimers
{
    // Sharding places some hundred agents at once within a moment, and ten thousand only in minutes.
    private const int Portion = 200;
    private static readonly TimeSpan BetweenPortions = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan BetweenLooks = TimeSpan.FromSeconds(2);

    private readonly Cluster _cluster = Cluster.Get(Context.System);
    private readonly WakeShare _share = new(TimeProvider.System);
    private readonly AgentCatalog _catalog;
    private readonly AgentRegistry _registry;
    private readonly AgentNetOptions _options;

    public PoolKeeper(AgentCatalog catalog, AgentRegistry registry, AgentRegions regions, AgentNetOptions options)
    {
        (_catalog, _registry, _options) = (catalog, registry, options);
        Receive<Look>(_ =>
        {
            var missing = FindMissing();
            var keepers = FindKeepers();
            var share = _share.Choose(missing, keepers.IndexOf(_cluster.SelfUniqueAddress), keepers.Count);
            foreach (var id in share.Shuffle().Take(Portion).Concat(FindOwn().Shuffle().Take(Portion)).Distinct())
                regions.RegionOf(id).Tell(new WakeAgent { AgentId = id });
            Timers.StartSingleTimer("look", new Look(), missing.Count > 0 ? BetweenPortions : BetweenLooks);
        });

        // The agents of that node have to start elsewhere.
        Receive<ClusterEvent.MemberRemoved>(_ => Self.Tell(new Look()));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        _cluster.Subscribe(Self, ClusterEvent.SubscriptionInitialStateMode.InitialStateAsEvents, typeof(ClusterEvent.MemberRemoved));

        // A node may wait for hours before it joins, and sharding would warn all the time of the messages that it keeps.
        var self = Self;
        _cluster.RegisterOnMemberUp(() => self.Tell(new Look()));
    }

    /// <summary>Finds agents that have never started, and those whose node is gone. The size of a pool is known once its first agent has started.</summary>
    private List<string> FindMissing() =>
    [
        .. _catalog.Agents.SelectMany(agent => agent.IdsUpTo(Math.Max(1, _registry.View.SizeOf(agent.Name)))).Where(id => _registry.View.Find(id) is null or { Status: AgentStatus.Removed }),
        .. FindKnown().Where(agent => _registry.NodeNameOf(agent) is null).Select(agent => agent.Id),
    ];

    /// <summary>
    /// Finds the agents that the registry lists on this node, or on one that is leaving or cannot be reached. Those that sharding has moved then start on
    /// their new node. The others correct their entry in the registry, or stop when their pool has become smaller.
    /// </summary>
    private IEnumerable<string> FindOwn()
    {
        var state = _cluster.State;
        var others = state.Members.Except(state.Unreachable).Where(member => member.Status == MemberStatus.Up && member.UniqueAddress != _cluster.SelfUniqueAddress)
            .Select(member => NodeId.Of(member.UniqueAddress)).ToHashSet();
        return FindKnown().Where(agent => !others.Contains(agent.Node)).Select(agent => agent.Id);
    }

    /// <summary>Finds the working nodes of this program, in the same order on each of them.</summary>
    private List<UniqueAddress> FindKeepers()
    {
        var state = _cluster.State;
        return
        [
            .. from member in state.Members.Except(state.Unreachable)
               where member.Status == MemberStatus.Up && member.HasRole(_options.Service)
               select member.UniqueAddress,
        ];
    }

    private IEnumerable<RegisteredAgent> FindKnown() => _registry.View.Agents.Where(agent => agent.Service == _options.Service);

    private sealed record Look;
}
