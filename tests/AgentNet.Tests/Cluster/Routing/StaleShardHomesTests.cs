using System.Net;
using System.Net.Sockets;
using AgentNet.Agents;
using AgentNet.Messages;
using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Sharding;

namespace AgentNet.Tests.Routing;

public sealed class StaleShardHomesTests
{
    private const string Thread = "host@alice";

    [Fact]
    [Trait("Speed", "Slow")]
    public async Task A_region_forgets_a_place_that_it_learns_of_after_the_removal_of_that_node()
    {
        await using var network = new LocalCluster(net => net.AddAgent("host", "echo", (string text) => text));
        for (var node = 0; node < 2; node++)
        {
            // Akka.NET itself then never notices that the other region is gone.
            await network.StartNodeAsync("", ("akka:remote:watch-failure-detector:acceptable-heartbeat-pause", "1h"));
            await network.Nodes[node].UntilReadyAsync();
        }

        var (system, regions) = (network.Get<ActorSystem>(), network.Get<AgentRegions>());
        await network.Nodes[1].StopAsync();
        await Wait.UntilAsync(() => Cluster.Get(system).State.Members.Count, count => count == 1);

        // The port of a silent node accepts connections, and answers nothing.
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        var address = Cluster.Get(system).SelfAddress.WithPort(((IPEndPoint)silent.LocalEndpoint).Port);
        var gone = ((ExtendedActorSystem)system).Provider.ResolveActorRef(regions.RegionOf(Thread).Path.ToSerializationFormatWithAddress(address));

        // The late answer of sharding's coordinator, whose type is internal.
        var shardHome = typeof(ClusterSharding).Assembly.GetType("Akka.Cluster.Sharding.ShardCoordinator+ShardHome", throwOnError: true)!;
        regions.RegionOf(Thread).Tell(Activator.CreateInstance(shardHome, new AgentMessageExtractor().ShardId(Thread), gone));

        await Should.NotThrowAsync(regions.CommandAsync<ValueRemembered>(new RecallValue { AgentId = Thread, Key = "name" }, CancellationToken.None));
    }
}
