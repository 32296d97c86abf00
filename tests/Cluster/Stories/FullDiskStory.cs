using System.Text.Json;
using ClusterTests.Clients;
using ClusterTests.Nodes;

namespace ClusterTests.Stories;

/// <summary>
/// Disks get full while clients use the network, and have space again after a while. In a replicated store, first the coordinator's disk, without which
/// the others continue. Then so many that nothing more can be accepted.
/// </summary>
internal static class FullDiskStory
{
    private const int LargeTasks = 40;

    /// <summary>The nodes of a replicated store accept nothing more when less than this is left, in megabytes.</summary>
    private const int Reserve = 64;

    public static async Task RunAsync(Stage stage)
    {
        var disks = stage.Cluster.UseDisks();
        await stage.Cluster.StartAsync();
        var traffic = stage.StartTraffic();
        if (disks.Count > 1) await FillOneAsync(stage, disks);
        await FillMostAsync(stage, disks);
        await traffic.StopAsync();
    }

    private static async Task FillOneAsync(Stage stage, IReadOnlyList<TestDisk> disks)
    {
        var victim = await stage.Cluster.FindCoordinatorAsync();
        var disk = disks[stage.Cluster.Nodes.ToList().IndexOf(victim)];
        disk.Fill();
        var fullAt = DateTime.UtcNow;
        await stage.ExpectGivenUpAsync(victim);
        await stage.Client.RunAsync(TestTask.Echo(stage.NextId(), "without the full disk"));
        stage.Time("accepted again after", await stage.AcceptedAgainAfterAsync(fullAt), promisedSeconds: 15);

        victim.Start();
        await UntilLoggedAsync(victim, "The node waits before it joins the others. The disk with ");
        disk.Free();
        stage.Tell($"a member again {(await stage.Cluster.StartAsync()).TotalSeconds:0.0} s after there was space");
    }

    /// <summary>The network's own data uses the last space.</summary>
    private static async Task FillMostAsync(Stage stage, IReadOnlyList<TestDisk> disks)
    {
        foreach (var disk in disks.Take(2)) disk.Fill(leave: disks.Count > 1 ? Reserve + 8 : 8);
        var large = Enumerable.Range(0, LargeTasks).Select(_ => stage.Client.RunAsync(TestTask.Echo(stage.NextId(), new string('x', 500_000)))).ToList();
        await TestCluster.UntilAsync("all nodes refuse tasks", TimeSpan.FromSeconds(30), async () =>
            (await AskAllAsync(stage)).All(answer => answer.Code == "coordinator-unavailable"));
        if (disks.Count > 1) await FillBothAsync(stage, disks);
        stage.Time("refused within", (await AskAllAsync(stage)).Max(answer => answer.Took), promisedSeconds: 2);
        await UntilLoggedAsync(stage.Cluster.Nodes[0], "is full");

        foreach (var disk in disks) disk.Free();
        var freeAt = DateTime.UtcNow;
        await stage.Cluster.StartAsync();
        await Task.WhenAll(large);
        stage.Time("accepted again after", await stage.AcceptedAgainAfterAsync(freeAt), promisedSeconds: 15);
    }

    /// <summary>One full disk may stop all writes while the second still has its reserve. The network would then continue on two nodes.</summary>
    private static Task FillBothAsync(Stage stage, IReadOnlyList<TestDisk> disks)
    {
        foreach (var disk in disks.Take(2)) disk.Fill(leave: Reserve - 8);
        return TestCluster.UntilAsync("two replicas are shown as full", TimeSpan.FromSeconds(30), async () =>
        {
            var cluster = await stage.Cluster.Nodes[^1].Http.GetFromJsonAsync<JsonElement>("/v1/cluster");
            return cluster.GetProperty("store").GetProperty("replicas").EnumerateArray().Count(replica => replica.GetProperty("isFull").GetBoolean()) == 2;
        });
    }

    private static Task<(string? Code, TimeSpan Took)[]> AskAllAsync(Stage stage) =>
        Task.WhenAll(stage.Cluster.Nodes.Where(node => node.IsRunning).Select(node => Client.TrySubmitAsync(node, TestTask.Echo(stage.NextId(), "too much"))));

    private static Task UntilLoggedAsync(NodeProcess node, string text) => TestCluster.UntilAsync($"{node.Name} logs '{text}'", TimeSpan.FromSeconds(30), async () =>
    {
        using var log = new StreamReader(new FileStream(node.Log, FileMode.Open, FileAccess.Read, FileShare.ReadWrite));
        return (await log.ReadToEndAsync()).Contains(text);
    });
}
