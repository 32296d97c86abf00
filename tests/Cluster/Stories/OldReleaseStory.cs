using ClusterTests.Clients;
using ClusterTests.Nodes;

namespace ClusterTests.Stories;

/// <summary>
/// Releases before 0.2c cannot run beside this one. Each refuses the other without harm to the running network, and all nodes stop for the update.
/// </summary>
internal static class OldReleaseStory
{
    private const int Conversations = 5;

    /// <summary>The nodes of 0.2a are killed while they have running tasks, tasks that wait for these, conversations and durable state.</summary>
    public static async Task RunAsync(Stage stage)
    {
        var (first, old) = (stage.Cluster.Nodes[0], stage.Cluster.Nodes[0].Build);
        var traffic = stage.StartTraffic();
        await ExpectThisBuildRefusedAsync(stage, stage.Cluster.Nodes[^1]);
        await traffic.StopAsync();

        await UpgradeStory.ShareAsync(stage, first, "written by the old release");
        var open = new List<TestTask>();
        for (var conversation = 0; conversation < Conversations; conversation++)
        {
            await stage.Client.RunAsync(TestTask.Turn(stage.NextId(), $"old{conversation}", 1));
            var running = TestTask.Sleep(stage.NextId(), 15_000);
            open.AddRange(running, TestTask.Turn(stage.NextId(), $"old{conversation}", 2) with { Dependencies = [running.Id] });
        }

        foreach (var task in open) await stage.Client.SubmitAsync(task);
        stage.Cluster.KillAll([.. first.Program]);
        var killedAt = DateTimeOffset.UtcNow;
        await StartAllAsync(stage.Cluster);

        foreach (var task in open)
            stage.Expect((await stage.Client.WaitAsync(task.Id)).FinishedAt > killedAt, $"{task.Id} was not open during the update.");
        await UpgradeStory.ExpectSharedAsync(stage, "written by the old release");
        await ExpectOldBuildRefusedAsync(stage, first, old);
        stage.Tell($"{traffic.Tasks} tasks ended before the update, and {open.Count} after it");
    }

    /// <summary>Starts this release on all nodes, which have ended.</summary>
    public static Task StartAllAsync(TestCluster cluster)
    {
        foreach (var node in cluster.Nodes) node.Build = NodeProcess.ThisBuild;
        return cluster.StartAsync();
    }

    /// <summary>Tries a rolling update of old nodes. The node must then be able to return with its old release.</summary>
    public static async Task ExpectThisBuildRefusedAsync(Stage stage, NodeProcess node)
    {
        var log = await TryBuildAsync(stage, node, NodeProcess.ThisBuild, "release-too-old");
        stage.Expect(!log.Contains("has joined the cluster"), "This release has joined the old nodes before it refused them.");
    }

    public static Task ExpectOldBuildRefusedAsync(Stage stage, NodeProcess node, string old) =>
        TryBuildAsync(stage, node, old, "Use the build that wrote it");

    /// <summary>
    /// Starts 0.2b beside nodes whose store is in the schema "agentnet". Without a search path, it creates an empty store and tries to join, so the
    /// network must remove it.
    /// </summary>
    public static async Task ExpectOldBuildRefusedInSchemaAsync(Stage stage, NodeProcess node)
    {
        var old = await stage.GetBuildAsync(EarlierBuild.WithoutHistory);
        await TryBuildAsync(stage, node, old, "ClusterDowningReason");
        var logs = stage.Cluster.Nodes.Select(other => File.ReadAllText(other.Log));
        stage.Expect(logs.Any(log => log.Contains("release-too-old")), "No node has logged why the old one was removed.");

        node.Program = [.. node.Program, "--AgentNet:Database", $"{stage.Cluster.Store.Database};Search Path=agentnet"];
        await ExpectOldBuildRefusedAsync(stage, node, old);
    }

    /// <summary>Restarts a node with a build that must end with a refusal, and then with its own again. Returns the log of the attempt.</summary>
    private static async Task<string> TryBuildAsync(Stage stage, NodeProcess node, string build, string refusal)
    {
        var own = node.Build;
        node.Stop();
        await stage.ExpectEndAsync(node, exitCode: 0);

        var earlierLines = File.ReadLines(node.Log).Count();
        node.Build = build;
        node.Start();
        await TestCluster.UntilAsync($"{node.Name} has ended", TimeSpan.FromMinutes(2), () => Task.FromResult(!node.IsRunning));
        stage.Expect(node.ExitCode != 0, $"{node.Name} has ended without an error.");

        var log = "";
        await TestCluster.UntilAsync($"{node.Name} has logged '{refusal}'", TimeSpan.FromSeconds(10), () =>
            Task.FromResult((log = string.Join('\n', File.ReadLines(node.Log).Skip(earlierLines))).Contains(refusal)));
        node.Build = own;
        await stage.Cluster.StartAsync();
        return log;
    }
}
