using ClusterTests.Clients;
using ClusterTests.Nodes;

namespace ClusterTests.Stories;

/// <summary>A node is killed while it has work.</summary>
internal static class KillStory
{
    private const int LongTasks = 60;

    public static async Task KillNodeAsync(Stage stage) => await KillAsync(stage, await stage.FindOtherAsync(), "another node", promisedSeconds: 5);

    public static async Task KillCoordinatorAsync(Stage stage) =>
        await KillAsync(stage, await stage.Cluster.FindCoordinatorAsync(), "the coordinator's node", promisedSeconds: 8);

    /// <param name="promisedSeconds">The time until the last of its tasks runs on another node.</param>
    private static async Task KillAsync(Stage stage, NodeProcess victim, string role, double promisedSeconds)
    {
        await TestCluster.UntilAsync($"{victim.Name} gets tasks", TimeSpan.FromMinutes(1), () => GetsTasksAsync(stage, victim));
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
        var ranAgainAfter = again.Select(task => task.Attempts[^1].StartedAt!.Value.UtcDateTime).DefaultIfEmpty(killedAt).Max() - killedAt;
        var acceptedAfter = await stage.AcceptedAgainAfterAsync(killedAt);
        stage.Tell($"{victim.Name} killed with {again.Count} long tasks");
        stage.Expect(again.Count > 0, $"{victim.Name} had no long task");
        stage.Time("accepted again after", acceptedAfter, promisedSeconds: 3);
        stage.Tell($"slowest acceptance {stage.Client.SlowestAcceptance.TotalSeconds:0.0} s");
        stage.Time("its tasks ran again after", ranAgainAfter, promisedSeconds);
        Figures.Print($"{role} is killed: a new task is accepted", acceptedAfter);
        Figures.Print($"{role} is killed: all its tasks run again", ranAgainAfter);
    }

    /// <summary>A node that has just joined has no agents yet.</summary>
    private static async Task<bool> GetsTasksAsync(Stage stage, NodeProcess node)
    {
        var tasks = Enumerable.Range(0, LongTasks).Select(_ => TestTask.Sleep(stage.NextId(), 200)).ToList();
        var ended = await Task.WhenAll(tasks.Select(stage.Client.RunAsync));
        return ended.Any(task => task.Runs[0].Node!.StartsWith($"{node.Host}:", StringComparison.Ordinal));
    }
}
