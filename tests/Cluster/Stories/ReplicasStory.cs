using ClusterTests.Clients;

namespace ClusterTests.Stories;

/// <summary>A node of a replicated store loses its disk. As soon as it has a copy again, another node dies, so that the copy is needed.</summary>
internal static class ReplicasStory
{
    private const int LongTasks = 20;

    public static async Task RunAsync(Stage stage)
    {
        var (cluster, traffic) = (stage.Cluster, stage.StartTraffic());
        var register = new Register(cluster, "register", clients: 4);
        var tasks = Enumerable.Range(0, LongTasks).Select(_ => TestTask.Sleep(stage.NextId(), 5000)).ToList();
        await Task.WhenAll(tasks.Select(stage.Client.SubmitAsync));

        var (first, second) = (await cluster.FindCoordinatorAsync(), await stage.FindOtherAsync());
        first.Kill();
        var killedAt = DateTime.UtcNow;
        cluster.Wipe(first);
        stage.Time($"{first.Name} lost its disk, and has a copy after", await cluster.StartAsync(), promisedSeconds: 30);
        stage.Time("accepted again after", await stage.AcceptedAgainAfterAsync(killedAt), promisedSeconds: 15);

        second.Kill();
        killedAt = DateTime.UtcNow;
        await Task.WhenAll(tasks.Select(task => stage.Client.WaitAsync(task.Id)));
        await Task.Delay(TimeSpan.FromSeconds(1));
        await traffic.StopAsync();
        await register.StopAsync(stage);
        stage.Time($"{second.Name} killed, accepted again after", await stage.AcceptedAgainAfterAsync(killedAt), promisedSeconds: 15);
    }
}
