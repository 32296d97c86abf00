using ClusterTests.Clients;
using ClusterTests.Nodes;

namespace ClusterTests.Stories;

/// <summary>A node is killed while it has work.</summary>
internal static class KillStory
{
    private const int LongTasks = 60;

    public static async Task KillNodeAsync(Stage stage)
    {
        var ranAgainAfter = await KillAsync(stage, await stage.FindOtherAsync());
        stage.Time("its tasks ran again after", ranAgainAfter, promisedSeconds: 5);
    }

    public static async Task KillCoordinatorAsync(Stage stage)
    {
        var ranAgainAfter = await KillAsync(stage, await stage.Cluster.FindCoordinatorAsync());
        stage.Time("its tasks ran again after", ranAgainAfter, promisedSeconds: 8);
    }

    /// <summary>Returns how long it took until the last of its tasks ran on another node.</summary>
    private static async Task<TimeSpan> KillAsync(Stage stage, NodeProcess victim)
    {
        var traffic = stage.StartTraffic();
        var tasks = Enumerable.Range(0, LongTasks).Select(_ => TestTask.Sleep(stage.NextId(), 5000)).ToList();
        await Task.WhenAll(tasks.Select(stage.Client.SubmitAsync));
        using var program = new LibraryProgram(stage.Cluster, first: victim, stage.NextId());
        await Task.Delay(TimeSpan.FromSeconds(2));

        victim.Kill();
        var killedAt = DateTime.UtcNow;
        var ended = await Task.WhenAll(tasks.Select(task => stage.Client.WaitAsync(task.Id)));
        await program.CheckAsync(stage);
        await traffic.StopAsync();

        var again = ended.Where(task => task.Attempts.Count > 1).ToList();
        stage.Tell($"{victim.Name} killed with {again.Count} long tasks");
        stage.Time("accepted again after", await stage.AcceptedAgainAfterAsync(killedAt), promisedSeconds: 3);
        stage.Tell($"slowest acceptance {stage.Client.SlowestAcceptance.TotalSeconds:0.0} s");
        return again.Select(task => task.Attempts[^1].StartedAt!.Value.UtcDateTime).DefaultIfEmpty(killedAt).Max() - killedAt;
    }
}
