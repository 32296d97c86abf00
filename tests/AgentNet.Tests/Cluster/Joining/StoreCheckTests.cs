using Akka.Actor;
using Akka.Cluster;

namespace AgentNet.Tests.Joining;

[NotUnder(Profile.Replicated, "The replicas of another store admit no node of this one.")]
public sealed class StoreCheckTests
{
    [Fact]
    [Trait("Speed", "Slow")]
    public async Task A_node_with_another_store_than_its_network_ends()
    {
        await using var network = new LocalCluster(net => net.AddAgent("echo", "echo", (string text) => text));
        await network.StartNodeAsync();

        await network.StartNodeAsync(store: "another");

        await network.Get<ActorSystem>(1).WhenTerminated.WaitAsync(TimeSpan.FromMinutes(1));
        await Wait.UntilAsync(() => Cluster.Get(network.Get<ActorSystem>()).State.Members.Count, count => count == 1);
    }
}
