using System.Collections.Immutable;
using AgentNet.Agents;
using AgentNet.Common;
using AgentNet.Registry;
using AgentNet.Resources;
using Akka.Cluster.Sharding;

namespace AgentNet.Routing;

/// <summary>
/// Decides which node hosts each agent of a pool. An agent stays where an operator has put it until that node leaves. The others are spread
/// over the zones, and evenly over the nodes, or over those that have what the capabilities of the agent need.
/// </summary>
internal sealed class PoolAllocationStrategy(
    AgentRegistry registry, AgentCatalog catalog, IActorSystemDependentAllocationStrategy even, VersionPreference versions)
    : IActorSystemDependentAllocationStrategy
{
    private Cluster _cluster = null!;

    /// <summary>Otherwise all agents are spread together, unless the nodes are in several zones.</summary>
    public bool SpreadsEachPool { get; init; }

    public void Start(ActorSystem system)
    {
        _cluster = Cluster.Get(system);
        even.Start(system);
    }

    public Task<IActorRef> AllocateShard(IActorRef requester, string agentId, IImmutableDictionary<IActorRef, IImmutableList<string>> regions)
    {
        var places = FindPlaces(regions);
        if (places.TryGetValue(agentId, out var place)) return Task.FromResult(place);

        return ZoneAllocation.Find(_cluster.State, regions, _cluster.AddressOf, catalog, versions, needsZones: !SpreadsEachPool) is { } zones
            ? Task.FromResult(zones.Choose(agentId))
            : even.AllocateShard(requester, agentId, versions.Filter(_cluster, FindPeers(AgentId.PoolOf(agentId), Without(places.Keys, regions))));
    }

    public async Task<IImmutableSet<string>> Rebalance(IImmutableDictionary<IActorRef, IImmutableList<string>> regions, IImmutableSet<string> moving)
    {
        var places = FindPlaces(regions);
        var misplaced = regions
            .SelectMany(region => region.Value.Where(agent => places.TryGetValue(agent, out var place) && !place.Equals(region.Key)))
            .Except(moving).ToImmutableHashSet();
        if (misplaced.Count > 0) return misplaced;

        // A move needs an answer from every node.
        if (ZoneAllocation.Find(_cluster.State, regions, _cluster.AddressOf, catalog, versions, needsZones: !SpreadsEachPool) is { } zones)
            return moving.Count > 0 || _cluster.State.Unreachable.Count > 0 ? [] : zones.FindMoves(places.Keys);

        // Agents with needs are spread on their own, pool by pool. Otherwise the others would move to make up for them.
        var others = Without(places.Keys, regions);
        foreach (var pool in catalog.Agents.Where(agent => agent.Needs.Count > 0))
        {
            var (able, agents) = (FindAble(pool.Name, others), others.Values.SelectMany(some => some).Where(agent => AgentId.PoolOf(agent) == pool.Name).ToList());
            var unable = others.Where(region => !able.ContainsKey(region.Key)).SelectMany(region => region.Value).Intersect(agents).Except(moving).ToImmutableHashSet();
            if (unable.Count > 0) return unable;

            var own = able.ToImmutableDictionary(region => region.Key, region => (IImmutableList<string>)region.Value.Intersect(agents).ToImmutableList());
            if (await even.Rebalance(own, moving) is { Count: > 0 } uneven) return uneven;
            others = Without(agents, others);
        }

        return await even.Rebalance(others, moving);
    }

    /// <summary>
    /// Returns the regions that can host a pool, with the agents among which <see cref="Rebalance"/> spreads it. If others counted too, a new place could be
    /// one from which the agent has to move again.
    /// </summary>
    private IImmutableDictionary<IActorRef, IImmutableList<string>> FindPeers(string pool, IImmutableDictionary<IActorRef, IImmutableList<string>> regions)
    {
        var alone = catalog.Agents.Where(agent => agent.Needs.Count > 0).Select(agent => agent.Name).ToHashSet();
        return alone.Count == 0 ? regions : FindAble(pool, regions).ToImmutableDictionary(
            region => region.Key,
            region => region.Value.RemoveAll(agent => AgentId.PoolOf(agent) is var other && (alone.Contains(pool) ? other != pool : alone.Contains(other))));
    }

    /// <summary>Returns the regions on nodes that have what a pool needs, or all if there is no such node.</summary>
    private IImmutableDictionary<IActorRef, IImmutableList<string>> FindAble(string pool, IImmutableDictionary<IActorRef, IImmutableList<string>> regions)
    {
        if (catalog.Agents.FirstOrDefault(agent => agent.Name == pool) is not { Needs: { Count: > 0 } needs }) return regions;

        var able = _cluster.State.Members.Where(member => ResourceAmount.Cover(NodeId.ResourcesOf(member), needs)).Select(member => member.Address).ToHashSet();
        var found = regions.Where(region => able.Contains(_cluster.AddressOf(region.Key))).ToImmutableDictionary();
        return found.Count > 0 ? found : regions;
    }

    /// <summary>The agents that operators have put on nodes which are still there.</summary>
    private Dictionary<string, IActorRef> FindPlaces(IImmutableDictionary<IActorRef, IImmutableList<string>> regions)
    {
        var placed = registry.View.Placed;
        if (placed.Count == 0) return [];

        var state = _cluster.State;
        var nodes = state.Members.Except(state.Unreachable).Where(member => member.Status == MemberStatus.Up).ToDictionary(member => member.Address, member => NodeId.Of(member.UniqueAddress));
        var byNode = regions.Keys.ToLookup(region => nodes.GetValueOrDefault(_cluster.AddressOf(region), ""));
        return placed.Where(agent => byNode.Contains(agent.Place)).ToDictionary(agent => agent.Id, agent => byNode[agent.Place].First());
    }

    /// <summary>Leaves out agents that cannot live anywhere, or others would have to move for each of them.</summary>
    private static IImmutableDictionary<IActorRef, IImmutableList<string>> Without(
        IReadOnlyCollection<string> agents, IImmutableDictionary<IActorRef, IImmutableList<string>> regions) =>
        agents.Count == 0 ? regions : regions.ToImmutableDictionary(region => region.Key, region => (IImmutableList<string>)region.Value.RemoveRange(agents));
}
