using AgentNet.Agents;
using AgentNet.Registry;

namespace AgentNet.Tests.Agents;

[Trait("Speed", "Slow")]
public sealed class PoolsFollowClusterTests
{
    [Fact]
    [NotUnder(Profile.Replicated, "The profile has three replicas, and admits no further node.")]
    public async Task A_pool_without_a_stated_size_gets_an_agent_on_each_of_five_nodes()
    {
        await using var network = new LocalCluster(net => net.AddAgent<Stated>().AddAgent("usual", "use", () => 1).AddAgent("scaled", "scale", () => 1));
        await StartNodeAsync();
        await network.Get<AgentClient>().ScaleAsync("scaled", 3);

        for (var node = 1; node < 5; node++) await StartNodeAsync();

        await Wait.UntilAsync(() => (Describe("usual"), Describe("stated"), Describe("scaled")), pools => pools is ((5, 5), (4, 4), (3, 3)));

        await network.Get<AgentClient>().ResetSizeAsync("scaled", default);
        await Wait.UntilAsync(() => Describe("scaled"), pool => pool is (5, 5));

        (int Agents, int Nodes) Describe(string pool) => network.Get<AgentRegistry>().View.GetPool(pool).ToList() is var agents
            ? (agents.Count, agents.DistinctBy(agent => agent.Node).Count())
            : default;

        async Task StartNodeAsync()
        {
            await network.StartNodeAsync("", ("AgentNet:Defaults", TestDefaults.Newest));
            await network.Nodes[^1].UntilReadyAsync();
        }
    }

    [Agent("stated", Instances = 4)]
    private sealed class Stated
    {
        [Capability("state")]
        public int State() => 1;
    }
}
