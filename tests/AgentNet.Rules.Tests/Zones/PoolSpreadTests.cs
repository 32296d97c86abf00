using AgentNet.Agents;
using AgentNet.Zones;

namespace AgentNet.Rules.Tests.Zones;

public sealed class PoolSpreadTests
{
    [Theory]
    [InlineData(2, new[] { 1, 0, 0, 1 })]
    [InlineData(3, new[] { 1, 0, 1, 1 })]
    [InlineData(12, new[] { 3, 3, 3, 3 })]
    public void A_pool_fills_regions_then_zones_then_nodes(int size, int[] counts)
    {
        PoolSpread.Node[] nodes = [Node("eu/a"), Node("eu/a"), Node("eu/b"), Node("us/a")];
        var spread = new PoolSpread(nodes, (_, _) => true);
        for (var number = 1; number <= size; number++) spread.Choose("writer").Add($"writer-{number}");

        nodes.Select(node => node.Count).ShouldBe(counts);
        spread.Rebalance([]).ShouldBeEmpty();
    }

    [Fact]
    public void An_agent_stays_where_an_operator_has_put_it() =>
        new PoolSpread([Node("/a", "writer-1", "writer-2"), Node("/b")], (_, _) => true).Rebalance(["writer-2"]).ShouldBe(["writer-1"]);

    [Fact]
    public void Resources_come_before_zones() =>
        new PoolSpread([Node("/a", "painter-1"), Node("/b", "painter-2")], (node, _) => node.Location.Zone == "a").Rebalance([]).ShouldBe(["painter-2"]);

    [Fact]
    public void During_an_update_agents_move_only_to_zones_without_their_pool()
    {
        var old = new PoolSpread.Node(new("", "a"), ["writer-1", "writer-2", "writer-3", "writer-4"]) { IsOutdated = true };

        new PoolSpread([old, Node("/a"), Node("/b")], (_, _) => true).Rebalance([]).ShouldBe(["writer-4"]);
    }

    /// <summary>Sharding stops the agents that are to move, and asks for their new places in any order.</summary>
    [Fact]
    public void Agents_come_to_rest_in_as_many_zones_as_possible()
    {
        for (var seed = 0; seed < 300; seed++)
        {
            var random = new Random(seed);
            var nodes = Enumerable.Range(0, random.Next(2, 9)).Select(_ => Node($"{random.Next(2)}/{random.Next(3)}")).ToList();
            var sizes = Enumerable.Range(0, 6).ToDictionary(number => $"pool{number}", _ => random.Next(1, 10));
            foreach (var (pool, size) in sizes)
                for (var number = 1; number <= size; number++) nodes[random.Next(2)].Add($"{pool}-{number}");

            for (var round = 0; FindMoves(nodes) is { Length: > 0 } moves; round++)
            {
                round.ShouldBeLessThan(20, $"seed {seed}");
                random.Shuffle(moves);
                foreach (var agent in moves) nodes.Single(node => AgentsOf(node).Contains(agent)).Remove(agent);
                foreach (var agent in moves) new PoolSpread(nodes, (_, _) => true).Choose(AgentId.PoolOf(agent)).Add(agent);
            }

            var zones = nodes.GroupBy(node => node.Location).ToList();
            foreach (var (pool, size) in sizes) zones.Count(zone => zone.Any(node => node.CountOf(pool) > 0)).ShouldBe(Math.Min(size, zones.Count));
        }
    }

    private static string[] FindMoves(List<PoolSpread.Node> nodes) =>
        [.. new PoolSpread(nodes.ConvertAll(node => new PoolSpread.Node(node.Location, AgentsOf(node))), (_, _) => true).Rebalance([]).Distinct()];

    private static IEnumerable<string> AgentsOf(PoolSpread.Node node) => node.Pools.Values.SelectMany(agents => agents);

    private static PoolSpread.Node Node(string location, params string[] agents) => new(Location.Parse(location), agents);
}
