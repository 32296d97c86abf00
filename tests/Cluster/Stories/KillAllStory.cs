using ClusterTests.Clients;

namespace ClusterTests.Stories;

/// <summary>The power fails. Every accepted task is done after the nodes are restarted.</summary>
internal static class KillAllStory
{
    private const int LongTasks = 20;

    public static async Task RunAsync(Stage stage)
    {
        var (cluster, traffic) = (stage.Cluster, stage.StartTraffic());
        var tasks = Enumerable.Range(0, LongTasks).Select(_ => TestTask.Sleep(stage.NextId(), 3000)).ToList();
        await Task.WhenAll(tasks.Select(stage.Client.SubmitAsync));
        foreach (var node in cluster.Nodes) node.Kill();
        var killedAt = DateTime.UtcNow;

        stage.Tell($"all killed, ready again {(await cluster.StartAsync()).TotalSeconds:0.0} s after they were started");
        await Task.WhenAll(tasks.Select(task => stage.Client.WaitAsync(task.Id)));
        await traffic.StopAsync();
        stage.Tell($"accepted again after {(await stage.AcceptedAgainAfterAsync(killedAt)).TotalSeconds:0.0} s");
    }
}
