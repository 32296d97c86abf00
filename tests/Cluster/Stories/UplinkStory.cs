using System.Text.Json;
using ClusterTests.Clients;
using ClusterTests.Nodes;

namespace ClusterTests.Stories;

/// <summary>
/// A network of two nodes does tasks for another one, which gives each task a single attempt. The connection is interrupted for longer than a lease, the
/// timeout and the time in the registry. Meanwhile, the node that has most of the results is killed, and the other network restarts. A large run uses the
/// ordinary limits, and an interruption of 12 minutes.
/// </summary>
internal static class UplinkStory
{
    private const int Tasks = 100;
    private const int Milliseconds = 4000;
    private const string Host = "127.0.0.1";
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(90);

    public static async Task RunAsync(Stage stage)
    {
        var (timeout, interruption) = stage.IsLarge
            ? (TimeSpan.FromMinutes(5), TimeSpan.FromMinutes(12))
            : (TimeSpan.FromSeconds(12), TimeSpan.FromSeconds(15));
        using var network = new NodeNetwork();
        using var there = Create(stage, "there", "n1", "echo",
            stage.IsLarge ? [] : ["--AgentNet:Tasks:WorkerLease", "4s", "--AgentNet:Health:ForgetWorkersAfter", "8s"]);
        string[] uplink = ["--AgentNet:Uplink:Url", $"http://{Host}:{network.Open(Host, there.Http.BaseAddress!.Port)}", "--AgentNet:Uplink:Offer", "press"];
        using var first = Create(stage, "here", "n1", "press", uplink);
        using var second = Create(stage, "here", "n2", "press", uplink);
        there.Start();
        first.Start();
        await TestCluster.UntilAsync("the first nodes are ready", Patience, async () => await first.CheckReadyAsync() && await there.CheckReadyAsync());
        second.Start();
        await TestCluster.UntilAsync("the capability is known there", Patience, async () => await second.CheckReadyAsync() && (await CountAsync(there, "/v1/agents?capability=press", "agents")) > 0);

        var ids = Enumerable.Range(0, Tasks).Select(_ => stage.NextId()).ToList();
        foreach (var id in ids)
            (await there.Http.PostAsJsonAsync("/v1/tasks", new { id, capability = "press", input = Milliseconds, timeoutMs = timeout.TotalMilliseconds, maxRetries = 0 })).EnsureSuccessStatusCode();
        await TestCluster.UntilAsync("all tasks are fetched", Patience, async () => await CountAsync(there, "/v1/tasks?state=pending&state=assigned", "tasks") == 0);

        network.CutOff(Host);
        var cutAt = DateTime.UtcNow;
        var doneBefore = await CountAsync(there, "/v1/tasks?state=completed&pageSize=1000", "tasks");
        await TestCluster.UntilAsync("all tasks are done here", Patience, async () => await CountAsync(first, "/v1/tasks?capability=press&state=completed&pageSize=1000", "tasks") == Tasks);
        first.Kill();
        there.Kill();
        there.Start();
        await TestCluster.UntilAsync("the other network runs again", Patience, there.CheckReadyAsync);
        if (cutAt + interruption - DateTime.UtcNow is { Ticks: > 0 } left) await Task.Delay(left);
        await TestCluster.UntilAsync("the other network shows that the worker is away", Patience, async () =>
            await CountAsync(there, "/v1/agents?capability=press&status=disconnected", "agents") == 1);

        var healedAt = DateTime.UtcNow;
        network.Heal();
        var ended = await Task.WhenAll(ids.Select(async id =>
        {
            var task = await there.Http.GetFromJsonAsync<SeenTask>($"/v1/tasks/{id}?wait=60");
            return $"{task!.State}{(task.Problem is null ? "" : $" {task.Problem.Code}")}";
        }));
        stage.Time($"{doneBefore} of {Tasks} tasks were reported before {(healedAt - cutAt).TotalSeconds:0} s without a connection, and all of them afterwards within", DateTime.UtcNow - healedAt, promisedSeconds: 15);
        foreach (var end in ended.Where(end => end != "completed").GroupBy(end => end)) stage.Mistakes.Add($"{end.Count()} tasks ended as {end.Key}");
        stage.Expect(ids.TrueForAll(id => CountRuns(stage, id) == 1), $"{ids.Count(id => CountRuns(stage, id) != 1)} tasks did not run exactly once");
    }

    private static NodeProcess Create(Stage stage, string network, string name, string agents, string[] settings)
    {
        var folder = Directory.CreateDirectory(Path.Combine(stage.Cluster.Folder, "uplink", network)).FullName;
        return new NodeProcess(name, Host, Path.Combine(folder, $"{name}.log"), ["--Runs", stage.Cluster.RunsFolder, "--AgentNet:DataFolder", folder, "--AgentNet:Name", name, "--Agents", agents, .. settings]);
    }

    private static async Task<int> CountAsync(NodeProcess node, string path, string list) => (await node.Http.GetFromJsonAsync<JsonElement>(path)).GetProperty(list).GetArrayLength();

    private static int CountRuns(Stage stage, string id) => Directory.GetFiles(stage.Cluster.RunsFolder, $"uplink.{id}.*").Length;
}
