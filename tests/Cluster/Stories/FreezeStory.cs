using ClusterTests.Nodes;

namespace ClusterTests.Stories;

/// <summary>
/// The coordinator's node is frozen, replaced twice, and then resumes as if nothing had happened. The same happens to a node that has
/// just joined. Not with SQLite, whose lock a frozen process keeps if it was writing.
/// </summary>
internal static class FreezeStory
{
    public static async Task RunAsync(Stage stage)
    {
        var (cluster, traffic) = (stage.Cluster, stage.StartTraffic(submitters: 60));
        var victim = await cluster.FindCoordinatorAsync();
        var witness = cluster.Nodes.First(node => node != victim);
        cluster.Fourth.Start();

        // If only the victim knew the new node, the others would let it join later as an ordinary new node.
        await TestCluster.UntilAsync("a new node joins", TimeSpan.FromSeconds(90), async () =>
            (await TestCluster.GetMembersAsync(witness)).Any(member => member.Name == cluster.Fourth.Name));
        cluster.Fourth.Freeze();
        victim.Freeze();
        var frozenAt = DateTime.UtcNow;
        await Task.Delay(TimeSpan.FromSeconds(15));

        var successor = await cluster.FindCoordinatorAsync(witness);
        successor.Stop();
        await stage.ExpectEndAsync(successor, exitCode: 0);
        successor.Start();
        await Task.Delay(frozenAt.AddSeconds(30) - DateTime.UtcNow);
        stage.Tell($"{victim.Name} frozen for 30 s, {successor.Name} took over and was restarted");

        victim.Thaw();
        cluster.Fourth.Thaw();
        await stage.ExpectGivenUpAsync(victim);
        await stage.ExpectGivenUpAsync(cluster.Fourth);
        await traffic.StopAsync();
        stage.Time("accepted again after", await stage.AcceptedAgainAfterAsync(frozenAt), promisedSeconds: 15);
    }
}
