using ClusterTests.Nodes;

namespace ClusterTests.Stories;

/// <summary>
/// Two nodes hear nothing from each other, while the third reaches both. An overloaded node causes the same, so both must stay at first.
/// If it lasts, the younger one must go.
/// </summary>
internal static class BrokenLinkStory
{
    private static readonly TimeSpan ShortBreak = TimeSpan.FromSeconds(12);

    public static async Task RunAsync(Stage stage)
    {
        var (cluster, traffic) = (stage.Cluster, stage.StartTraffic());
        var (oldest, younger) = (await cluster.FindCoordinatorAsync(), await stage.FindOtherAsync());
        cluster.Network.Separate(oldest.Host, younger.Host);
        await Task.Delay(ShortBreak);
        var isNoticed = (await TestCluster.GetMembersAsync(oldest)).Any(member => !member.IsReachable);
        cluster.Network.Heal();

        // A removed node has ended by then.
        await Task.Delay(TimeSpan.FromSeconds(6));
        stage.Expect(cluster.Nodes.All(node => node.IsRunning), $"a node was removed after a break of {ShortBreak.TotalSeconds} s");
        stage.Expect(isNoticed, $"{oldest.Name} did not notice the break");
        stage.Tell($"{oldest.Name} and {younger.Name} separated for {ShortBreak.TotalSeconds} s and still members");
        await SeparateForGoodAsync(stage, oldest, younger);

        // The node with the lowest address leads the cluster. After a restart it is the youngest one, and must go itself.
        var leader = cluster.Nodes[0];
        leader.Kill();
        await cluster.StartAsync();
        await SeparateForGoodAsync(stage, cluster.Nodes[1], leader);
        await traffic.StopAsync();
    }

    private static async Task SeparateForGoodAsync(Stage stage, NodeProcess older, NodeProcess younger)
    {
        stage.Cluster.Network.Separate(older.Host, younger.Host);
        stage.Time($"separated from {older.Name} for good, {younger.Name} ended after", await stage.ExpectEndAsync(younger, exitCode: 75), promisedSeconds: 25);
        stage.Expect(stage.Cluster.Nodes.All(node => node == younger || node.IsRunning), "another node was removed too");
        stage.Cluster.Network.Heal();
        await stage.Cluster.StartAsync();
    }
}
