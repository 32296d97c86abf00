using System.Text.Json;
using ClusterTests.Clients;
using ClusterTests.Nodes;

namespace ClusterTests.Stories;

/// <summary>The nodes start an agent in Python. While it works, its process is killed, and then its node.</summary>
internal static class HostedWorkersStory
{
    private const int Instances = 2;
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    public static async Task RunAsync(Stage stage)
    {
        var cluster = stage.Cluster;
        foreach (var node in cluster.Nodes)
        {
            node.Kill();
            node.Program =
            [
                "--AgentNet:HostedWorkers:countdown:Command", "python3 countdown.py", "--AgentNet:HostedWorkers:countdown:Instances", $"{Instances}",
                "--AgentNet:HostedWorkers:countdown:Folder", Path.Combine(AppContext.BaseDirectory, "samples/PythonAgent"),
            ];
        }

        await cluster.StartAsync();
        var witness = (await stage.FindOtherAsync()).Http;
        var running = await UntilAllRunAsync(witness);
        var tasks = Enumerable.Range(0, 4).Select(_ => new TestTask(stage.NextId(), "countdown", 3, "completed \"Lift-off!\"")).ToList();
        foreach (var task in tasks) await stage.Client.SubmitAsync(task);
        await TestCluster.UntilAsync("both instances have a task", Patience, async () => (await FindAsync(witness)).All(instance => instance.GetProperty("tasks").GetInt32() > 0));

        var killedAt = DateTime.UtcNow;
        var killed = running[0];
        Programs.Send(-killed.GetProperty("processId").GetInt32(), Signal.Kill);
        await UntilAllRunAsync(witness, instance => NameOf(instance) != NameOf(killed) || instance.GetProperty("startedAt").GetDateTimeOffset() > killedAt);
        stage.Time("killed, and running again after", DateTime.UtcNow - killedAt, promisedSeconds: 5);

        // The worst node to lose is that of the coordinator, which also decides where instances run.
        var victim = await cluster.FindCoordinatorAsync();
        killedAt = DateTime.UtcNow;
        victim.Kill();
        await UntilAllRunAsync(witness, instance => instance.GetProperty("node").GetString() != victim.Name);
        stage.Time("running elsewhere after", DateTime.UtcNow - killedAt, promisedSeconds: 15);
        foreach (var task in tasks) await stage.Client.WaitAsync(task.Id);
    }

    /// <summary>Waits until all instances run and meet a condition.</summary>
    private static async Task<List<JsonElement>> UntilAllRunAsync(HttpClient node, Func<JsonElement, bool>? holds = null)
    {
        List<JsonElement> found = [];
        await TestCluster.UntilAsync("all instances run", Patience, async () =>
        {
            found = await FindAsync(node);
            return found.Count == Instances && found.All(instance => instance.GetProperty("state").GetString() == "running" && holds?.Invoke(instance) != false);
        });
        return found;
    }

    private static string NameOf(JsonElement instance) => $"{instance.GetProperty("node")} {instance.GetProperty("number")}";

    private static async Task<List<JsonElement>> FindAsync(HttpClient node) =>
        [.. JsonElement.Parse(await node.GetStringAsync("/v1/workers/countdown")).GetProperty("instances").EnumerateArray()];
}
