using System.Text.Json;
using ClusterTests.Clients;
using ClusterTests.Nodes;

namespace ClusterTests.Stories;

/// <summary>Agents in Python and JavaScript fetch their tasks by HTTP. Their node is killed, and later one of them freezes.</summary>
internal static class WorkersStory
{
    private const string Python = "samples/PythonAgent/countdown.py";
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    public static async Task RunAsync(Stage stage)
    {
        // Kill the node that the workers use, which is also the worst one to lose: that of the coordinator.
        var cluster = stage.Cluster;
        var victim = await cluster.FindCoordinatorAsync();
        var nodes = cluster.Nodes.OrderByDescending(node => node == victim).ToList();
        var log = Path.Combine(cluster.Folder, "workers.log");
        using var first = new WorkerProcess("python3", Python, log, nodes);
        using (new WorkerProcess("node", "samples/NodeAgent/countdown.mjs", log, nodes))
        {
            await UntilKnownAsync(stage, workers: 2);
            var tasks = new[] { Countdown(stage, 5), Countdown(stage, 5) };
            foreach (var task in tasks) await stage.Client.SubmitAsync(task);
            foreach (var task in tasks) await UntilAsync(cluster, task, seen => seen.Progress is not null);

            victim.Kill();
            var ended = await Task.WhenAll(tasks.Select(task => stage.Client.WaitAsync(task.Id)));
            stage.Expect(ended.All(task => task.Runs.Count == 1), "a task began again, although only a node died");
            stage.Tell($"{victim.Name} killed, both workers went on");
        }

        // Both workers are removed. The one that still runs registers again.
        await cluster.StartAsync();
        foreach (var worker in await FindAsync(nodes[0])) (await nodes[0].Http.DeleteAsync($"/v1/agents/{worker.GetProperty("id")}")).EnsureSuccessStatusCode();
        await UntilKnownAsync(stage, workers: 1);
        var longTask = Countdown(stage, 10);
        await stage.Client.SubmitAsync(longTask);
        await UntilAsync(cluster, longTask, seen => seen.Progress?.Message is "5 s left" or "4 s left");
        using var second = new WorkerProcess("python3", Python, log, nodes);
        await UntilKnownAsync(stage, workers: 2);
        first.Freeze();
        var frozenAt = DateTime.UtcNow;
        var again = await UntilAsync(cluster, longTask, seen => seen.Runs.Count > 1);
        stage.Time("another one took over after", again.Runs[1].StartedAt!.Value.UtcDateTime - frozenAt, promisedSeconds: 21);

        // The first worker has less left to do than the second, so its late result comes first.
        first.Thaw();
        await UntilAsync(cluster, longTask, seen => seen.Runs[0].IsLate == true);
        stage.Expect((await stage.Client.WaitAsync(longTask.Id)).Runs.Count == 2, "a late result was applied");
        stage.Expect((await File.ReadAllTextAsync(log)).Contains("is recorded, but does not change the task"), "the worker does not know that it was late");
    }

    private static TestTask Countdown(Stage stage, int seconds) => new(stage.NextId(), "countdown", seconds, "completed \"Lift-off!\"");

    /// <summary>Waits until all nodes know this number of workers.</summary>
    private static Task UntilKnownAsync(Stage stage, int workers) => TestCluster.UntilAsync($"all nodes know {workers} workers", Patience, async () =>
    {
        var found = await Task.WhenAll(stage.Cluster.Nodes.Select(FindAsync));
        return found.All(agents => agents.Count == workers);
    });

    private static async Task<List<JsonElement>> FindAsync(NodeProcess node) =>
        [.. JsonElement.Parse(await node.Http.GetStringAsync("/v1/agents?capability=countdown")).GetProperty("agents").EnumerateArray()];

    private static async Task<SeenTask> UntilAsync(TestCluster cluster, TestTask task, Func<SeenTask, bool> holds)
    {
        SeenTask? seen = null;
        try
        {
            await TestCluster.UntilAsync($"{task.Id} is as far as it should be", Patience, async () =>
                holds((seen = await cluster.Nodes[0].Http.GetFromJsonAsync<SeenTask>($"/v1/tasks/{task.Id}"))!));
            return seen!;
        }
        catch (StoryFailedException failure) when (seen is not null)
        {
            throw new StoryFailedException($"{failure.Message}. It is {seen.State}, after {string.Join(" and ", seen.Attempts)}");
        }
    }
}
