using System.Collections.Immutable;
using AgentNet.Agents;
using AgentNet.Registry;
using AgentNet.Routing;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Hosting;

namespace AgentNet.Tests.Agents;

public sealed class PoolAllocationStrategyTests
{
    [Fact]
    public async Task Agents_with_needs_are_spread_pool_by_pool()
    {
        await using var network = await LocalCluster.StartAsync(nodes: 1, net => net.AddAgent<Painter>());
        var system = network.Get<ActorSystem>();
        var even = (IActorSystemDependentAllocationStrategy)ClusterSharding.Get(system).DefaultShardAllocationStrategy(ClusterShardingSettings.Create(system));
        var strategy = new PoolAllocationStrategy(network.Get<AgentRegistry>(), network.Get<AgentCatalog>(), even, new(PrefersLastDeployed: false));
        strategy.Start(system);

        var (painters, hosts) = (network.Get<IRequiredActor<AgentRegions.Pool>>().ActorRef, network.Get<IRequiredActor<Attempts>>().ActorRef);
        var regions = ImmutableDictionary.CreateRange<IActorRef, IImmutableList<string>>(
        [
            new(painters, ImmutableList.Create("painter-1", "painter-2")),
            new(hosts, ImmutableList.Create("host-1", "host-2", "host-3")),
        ]);

        (await strategy.AllocateShard(painters, "painter-3", regions)).ShouldBe(hosts);
        (await strategy.AllocateShard(hosts, "host-4", regions)).ShouldBe(painters);
    }

    [Agent("painter")]
    private sealed class Painter
    {
        [Capability("paint", Needs = "gpu=1")]
        public string Paint() => "done";
    }
}
