using AgentNet.Storage;
using ClusterTests.Clients;

namespace ClusterTests.Stories;

/// <summary>The database is killed, and restarted after a while. Meanwhile a node dies, and the others continue their work.</summary>
internal static class DatabaseStory
{
    private const int LongTasks = 30;

    public static async Task RunAsync(Stage stage)
    {
        var tasks = Enumerable.Range(0, LongTasks).Select(_ => TestTask.Sleep(stage.NextId(), 12_000)).ToList();
        await Task.WhenAll(tasks.Select(stage.Client.SubmitAsync));
        var (traffic, victim) = (stage.StartTraffic(), await stage.FindOtherAsync());
        await Task.Delay(TimeSpan.FromSeconds(2));

        stage.Postgres!.Kill();
        victim.Kill();
        await Task.Delay(TimeSpan.FromSeconds(9));
        var slowest = TimeSpan.Zero;
        foreach (var node in stage.Cluster.Nodes.Where(node => node.IsRunning))
        {
            var (code, took) = await Client.TrySubmitAsync(node, TestTask.Echo(stage.NextId(), "nobody hears it"));
            stage.Expect(code == "coordinator-unavailable", $"{node.Name} answered '{code}' without a database");
            if (took > slowest) slowest = took;
        }

        stage.Time("refused within", slowest, promisedSeconds: 1);
        await stage.Postgres.StartAsync();
        var backAt = DateTime.UtcNow;
        var ended = await Task.WhenAll(tasks.Select(task => stage.Client.WaitAsync(task.Id)));
        await traffic.StopAsync();
        stage.Time("accepted again after", await stage.AcceptedAgainAfterAsync(backAt), promisedSeconds: 3);
        var interrupted = ended.Where(task => task.WasInterrupted).ToList();
        stage.Tell($"{victim.Name} killed meanwhile with {interrupted.Count} long tasks");
        stage.Expect(interrupted.All(task => task.Runs[0].Node!.StartsWith($"{victim.Host}:")), "a task was interrupted, although its node lived on");

        using var intruder = new StoreLock(new Database(stage.Cluster.Store));
        stage.Expect(!intruder.TryTake(formsNetwork: true), "another network may work on the store");
    }
}
