using ClusterTests.Clients;
using ClusterTests.Nodes;

namespace ClusterTests.Stories;

/// <summary>
/// A node falls silent, and then the one that has reported it. Before both are removed, a new node joins, which has reported neither. Then the
/// last of the old nodes dies too, and the new one must continue alone.
/// </summary>
internal static class SurvivorStory
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    public static async Task RunAsync(Stage stage)
    {
        var (cluster, survivor) = (stage.Cluster, stage.Cluster.Fourth);
        var nodes = cluster.Nodes.ToArray();
        stage.Random.Shuffle(nodes);
        var (first, second, third) = (nodes[0], nodes[1], nodes[2]);

        // It is running when the others die, but cannot join yet. With this setting it reports no death before the dead nodes are removed.
        cluster.Network.CutOff(survivor.Host);
        survivor.Program = ["--akka:cluster:failure-detector:acceptable-heartbeat-pause", "10s"];
        survivor.Start();
        await TestCluster.UntilAsync($"{survivor.Name} runs", Limit, async () => (await survivor.Http.GetAsync("/health/live")).IsSuccessStatusCode);

        var traffic = stage.StartTraffic();
        first.Freeze();
        await TestCluster.UntilAsync($"{second.Name} reports {first.Name}", Limit, async () =>
            (await TestCluster.GetMembersAsync(second)).Any(member => member.Name == first.Name && !member.IsReachable));
        await Task.Delay(TimeSpan.FromSeconds(1));
        second.Freeze();
        cluster.Network.Heal();
        var names = new List<string>();
        await TestCluster.UntilAsync($"{survivor.Name} joins", Limit, async () =>
            (names = (await TestCluster.GetMembersAsync(third)).ConvertAll(member => member.Name)).Contains(survivor.Name));
        stage.Expect(names.Contains(first.Name) && names.Contains(second.Name), $"{survivor.Name} joined too late, after a dead node was removed");
        await TestCluster.UntilAsync($"{third.Name} and {survivor.Name} continue", Limit, async () => (await TestCluster.GetMembersAsync(third)).Count == 2);
        foreach (var node in nodes) node.Kill();
        await TestCluster.UntilAsync($"{survivor.Name} is ready", Limit, survivor.CheckReadyAsync);

        var task = TestTask.Sleep(stage.NextId(), 1000);
        await stage.Client.RunAsync(task);
        stage.Expect(survivor.IsRunning, $"{survivor.Name} ended too");
        stage.Tell($"only {survivor.Name} left");
        stage.Tell($"slowest acceptance {stage.Client.SlowestAcceptance.TotalSeconds:0.0} s");
        stage.Tell($"whole again {(await cluster.StartAsync()).TotalSeconds:0.0} s after the others were started");
        await traffic.StopAsync();
        survivor.Program = [];
        if (!survivor.IsRunning) return;

        survivor.Stop();
        await stage.ExpectEndAsync(survivor, exitCode: 0);
    }
}
