using System.Collections.Immutable;
using AgentNet.Agents;
using AgentNet.Resources;
using AgentNet.Zones;

namespace AgentNet.Routing;

/// <summary>Applies <see cref="PoolSpread"/> to the shard regions of a program.</summary>
internal sealed class ZoneAllocation
{
    private const int MaxMoves = 100;

    private readonly Dictionary<PoolSpread.Node, Host> _hosts;
    private readonly PoolSpread _spread;

    private ZoneAllocation(List<Host> hosts, AgentCatalog catalog, VersionPreference versions)
    {
        var preferred = versions.Choose(hosts.Select(host => host.Member));
        var needs = catalog.Agents.Where(agent => agent.Needs.Count > 0).ToDictionary(agent => agent.Name, agent => agent.Needs);
        _hosts = hosts.ToDictionary(host => new PoolSpread.Node(host.Location, host.Agents) { IsOutdated = !host.Member.AppVersion.Equals(preferred) });
        _spread = new PoolSpread(
            [.. _hosts.Keys],
            (node, pool) => !needs.TryGetValue(pool, out var needed) || ResourceAmount.Cover(NodeId.ResourcesOf(_hosts[node].Member), needed));
    }

    /// <summary>Returns null if no node can take agents.</summary>
    /// <param name="needsZones">Whether to return null also if these nodes are all in one zone.</param>
    public static ZoneAllocation? Find(
        ClusterEvent.CurrentClusterState cluster, IImmutableDictionary<IActorRef, IImmutableList<string>> regions, Func<IActorRef, Address> addressOf,
        AgentCatalog catalog, VersionPreference versions, bool needsZones)
    {
        if (needsZones && cluster.Members.All(member => NodeId.LocationOf(member) == Location.Unknown)) return null;

        List<Host> hosts =
        [
            .. from member in cluster.Members.Except(cluster.Unreachable)
               where member.Status == MemberStatus.Up
               join region in regions on member.Address equals addressOf(region.Key)
               select new Host(member, NodeId.LocationOf(member), region.Key, region.Value),
        ];
        return hosts.Exists(host => !needsZones || host.Location != hosts[0].Location) ? new ZoneAllocation(hosts, catalog, versions) : null;
    }

    public IActorRef Choose(string agentId) => _hosts[_spread.Choose(AgentId.PoolOf(agentId))].ShardRegion;

    public ImmutableHashSet<string> FindMoves(ICollection<string> pinned) => [.. _spread.Rebalance(pinned).Take(MaxMoves)];

    private sealed record Host(Member Member, Location Location, IActorRef ShardRegion, IImmutableList<string> Agents);
}
