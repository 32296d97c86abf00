using ClusterTests.Clients;
using ClusterTests.Nodes;

namespace ClusterTests.Stories;

/// <summary>
/// Tasks wait for the limit of their capability, for another tenant and for a GPU. The node of the coordinator is killed, and the next
/// coordinator continues with the same limits. A large run has a backlog of 50,000 tasks.
/// </summary>
internal static class LimitsStory
{
    private const int RequestsAtOnce = 50;

    private const int Milliseconds = 300;

    // The time for which a place may be free between two tasks, on average. If one place were always free, it would be longer.
    private const int LongestPause = Milliseconds / (NodeProgram.WorkLimit - 1);

    public static async Task RunAsync(Stage stage)
    {
        var cluster = stage.Cluster;
        await WaitAsync(stage, await SubmitAsync(stage, 100, id => TestTask.Work(id, Milliseconds)));
        var pause = FindPauses(cluster).Average(pause => pause.TotalMilliseconds);
        stage.Tell($"{NodeProgram.WorkLimit} tasks at a time, with {pause:0} ms between them");
        stage.Expect(pause < LongestPause, $"fewer than {NodeProgram.WorkLimit} tasks ran at the same time, although others waited");

        // Each node has one GPU, so the last drawing waits.
        var drawings = await SubmitAsync(stage, cluster.Nodes.Count + 1, TestTask.Draw);
        await TestCluster.UntilAsync("all GPUs are in use", TimeSpan.FromSeconds(30), () => Task.FromResult(CountRuns(cluster, drawings) == cluster.Nodes.Count));
        var backlog = await SubmitAsync(stage, stage.IsLarge ? 50_000 : 600, id => TestTask.Work($"large~{id}", stage.IsLarge ? 1 : 50));
        var victim = await cluster.FindCoordinatorAsync();
        victim.Kill();
        var few = await WaitAsync(stage, await SubmitAsync(stage, 10, id => TestTask.Work($"small~{id}", 50)));
        stage.Time($"{victim.Name} killed, and tasks of a small tenant ended before {backlog.Count} others after", few.Max(task => task.FinishedAt - task.SubmittedAt)!.Value, promisedSeconds: 2);

        stage.Expect(CountRuns(cluster, drawings) == cluster.Nodes.Count, "two tasks used the same GPU at the same time");
        await File.WriteAllTextAsync(Path.Combine(cluster.RunsFolder, NodeProgram.Drawn), "");
        await WaitAsync(stage, [.. drawings, .. backlog]);
        stage.Expect(FindPauses(cluster).Min() >= TimeSpan.Zero, $"more than {NodeProgram.WorkLimit} tasks ran at the same time");
    }

    private static async Task<List<TestTask>> SubmitAsync(Stage stage, int count, Func<string, TestTask> create)
    {
        var tasks = Enumerable.Range(0, count).Select(_ => create(stage.NextId())).ToList();
        await Parallel.ForEachAsync(tasks, new ParallelOptions { MaxDegreeOfParallelism = RequestsAtOnce }, async (task, _) => await stage.Client.SubmitAsync(task));
        return tasks;
    }

    private static async Task<SeenTask[]> WaitAsync(Stage stage, List<TestTask> tasks)
    {
        var ended = new SeenTask[tasks.Count];
        await Parallel.ForAsync(0, tasks.Count, new ParallelOptions { MaxDegreeOfParallelism = RequestsAtOnce }, async (index, _) => ended[index] = await stage.Client.WaitAsync(tasks[index].Id));
        return ended;
    }

    private static int CountRuns(TestCluster cluster, List<TestTask> tasks) => tasks.Sum(task => Directory.GetFiles(cluster.RunsFolder, $"{task.Id}.*").Length);

    /// <summary>
    /// Returns the time between the end of each task and the start of the one that took its place, as the agents recorded them. It is negative
    /// if more tasks ran than the limit allows.
    /// </summary>
    private static List<TimeSpan> FindPauses(TestCluster cluster)
    {
        // A node that is killed may leave an empty file.
        var runs = Directory.GetFiles(cluster.RunsFolder, "*.work").Select(File.ReadAllText).Where(text => text != "")
            .Select(text => text.Split(' ').Select(long.Parse).ToArray()).ToList();
        return [.. runs.Select(run => run[0]).Order().Skip(NodeProgram.WorkLimit).Zip(runs.Select(run => run[1]).Order(), (began, ended) => new TimeSpan(began - ended))];
    }
}
