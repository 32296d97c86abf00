using ClusterTests.Clients;
using ClusterTests.Nodes;

namespace ClusterTests.Stories;

/// <summary>All machines lose their power at the same moment, and their disks everything that was not synced. Nothing acknowledged is missing afterwards.</summary>
internal static class PowerFailureStory
{
    private const int LongTasks = 20;
    private const int TasksBefore = 200;

    public static async Task RunAsync(Stage stage)
    {
        var cluster = stage.Cluster;
        var disks = cluster.UseDisks();
        await cluster.StartAsync();
        var traffic = stage.StartTraffic();
        var register = new Register(cluster, stage.NextId(), clients: 4);
        var tasks = Enumerable.Range(0, LongTasks).Select(_ => TestTask.Sleep(stage.NextId(), 3000)).ToList();
        await Task.WhenAll(tasks.Select(stage.Client.SubmitAsync));
        await TestCluster.UntilAsync($"{TasksBefore} tasks have ended", TimeSpan.FromSeconds(60), () => Task.FromResult(traffic.Tasks >= TasksBefore));
        await Task.Delay(TimeSpan.FromSeconds(stage.Random.NextDouble()));

        foreach (var disk in disks) disk.FailPower();
        foreach (var node in cluster.Nodes) node.Kill();
        var failedAt = DateTime.UtcNow;
        foreach (var disk in disks) disk.Restart();
        stage.Tell($"{disks.Count} disks lost their power, ready again {(await cluster.StartAsync()).TotalSeconds:0.0} s after the nodes were started");

        await Task.WhenAll(tasks.Select(task => stage.Client.WaitAsync(task.Id)));
        await traffic.StopAsync();
        await register.StopAsync(stage);
        stage.Tell($"accepted again after {(await stage.AcceptedAgainAfterAsync(failedAt)).TotalSeconds:0.0} s");
    }
}
