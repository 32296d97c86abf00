using ClusterTests.Nodes;

namespace ClusterTests.Stories;

/// <summary>
/// One node is cut off from the other two, while clients and the database still reach all three. It is restarted with itself as the only
/// seed, and must not form its own network.
/// </summary>
internal static class PartitionStory
{
    public static async Task RunAsync(Stage stage)
    {
        var (cluster, victim) = (stage.Cluster, stage.Cluster.Nodes[0]);
        var traffic = stage.StartTraffic();
        cluster.Network.CutOff(victim.Host);
        var cutOffAt = DateTime.UtcNow;
        stage.Tell($"{victim.Name} cut off");
        await stage.ExpectGivenUpAsync(victim);

        // The nodes of a replicated store must know each other.
        if (cluster.Store.Database != TestCluster.Replicated) victim.Program = [.. cluster.Nodes.SelectMany((_, index) => new[] { $"--AgentNet:Seeds:{index}", cluster.GetAddress(victim) })];
        victim.Start();
        await Task.Delay(TimeSpan.FromSeconds(8));
        cluster.Network.Heal();
        stage.Tell($"a member again {(await cluster.StartAsync()).TotalSeconds:0.0} s after the network was healed");
        victim.Program = [];
        await traffic.StopAsync();
        stage.Time("accepted again after", await stage.AcceptedAgainAfterAsync(cutOffAt), promisedSeconds: 15);
    }
}
