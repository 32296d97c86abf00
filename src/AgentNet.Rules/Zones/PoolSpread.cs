using AgentNet.Agents;

namespace AgentNet.Zones;

/// <summary>Places the agents of each pool: first one in every region, then one in every zone, and the rest evenly over the nodes.</summary>
/// <param name="canHost">Whether a node has the resources that a pool needs.</param>
internal sealed class PoolSpread(IReadOnlyList<PoolSpread.Node> nodes, Func<PoolSpread.Node, string, bool> canHost)
{
    public Node Choose(string pool) => Rank(pool).MinBy(place => place.Value).Key;

    /// <summary>Moves agents as long as there are better places for them, and returns these agents.</summary>
    /// <param name="pinned">The agents that an operator has put on their nodes.</param>
    public IEnumerable<string> Rebalance(ICollection<string> pinned)
    {
        foreach (var node in nodes)
            foreach (var agents in node.Pools.Values)
                while (agents.FindLast(agent => !pinned.Contains(agent)) is { } agent && TryMove(agent, node)) yield return agent;
    }

    private bool TryMove(string agent, Node from)
    {
        from.Remove(agent);
        var places = Rank(AgentId.PoolOf(agent));
        var (to, best) = places.MinBy(place => place.Value);

        // During an update, an agent moves only to a zone that lacks its pool.
        var isUpdating = nodes.Any(node => node.IsOutdated);
        var moves = !places.TryGetValue(from, out var own) || (isUpdating ? best.Overlap < own.Overlap : best != own);
        (moves ? to : from).Add(agent);
        return moves;
    }

    /// <summary>Rates the nodes for one more agent of a pool. The lowest is the best.</summary>
    private Dictionary<Node, (int Overlap, bool IsOutdated, int OfPool, int OfAll)> Rank(string pool)
    {
        var able = nodes.Where(node => canHost(node, pool)).ToList() is { Count: > 0 } some ? some : nodes;
        var zones = able.Where(node => node.CountOf(pool) > 0).Select(node => node.Location).ToHashSet();
        var regions = zones.Select(zone => zone.Region).ToHashSet();
        return able.ToDictionary(node => node, node => (OverlapOf(node.Location), node.IsOutdated, node.CountOf(pool), node.Count));

        int OverlapOf(Location location) => zones.Contains(location) ? 2 : regions.Contains(location.Region) ? 1 : 0;
    }

    /// <summary>A node with its agents.</summary>
    public sealed class Node
    {
        public Node(Location location, IEnumerable<string> agents)
        {
            Location = location;
            foreach (var agent in agents) Add(agent);
        }

        public Location Location { get; }

        /// <summary>Whether another node has a newer version of the program.</summary>
        public bool IsOutdated { get; init; }

        public Dictionary<string, List<string>> Pools { get; } = [];

        public int Count { get; private set; }

        public int CountOf(string pool) => Pools.GetValueOrDefault(pool)?.Count ?? 0;

        public void Add(string agent)
        {
            var pool = AgentId.PoolOf(agent);
            if (Pools.TryGetValue(pool, out var others)) others.Add(agent);
            else Pools.Add(pool, [agent]);
            Count++;
        }

        public void Remove(string agent)
        {
            Pools[AgentId.PoolOf(agent)].Remove(agent);
            Count--;
        }
    }
}
