using ClusterTests.Nodes;

namespace ClusterTests.Stories;

/// <summary>
/// Nodes of an earlier release are updated to this one, one by one. Then the first is rolled back, and updated again. No client notices, and each
/// release reads the data that the other has written.
/// </summary>
internal static class UpgradeStory
{
    public static async Task RunAsync(Stage stage)
    {
        var (nodes, traffic) = (stage.Cluster.Nodes, stage.StartTraffic());
        var (first, earlier) = (nodes[0], nodes[0].Build);
        await ShareAsync(stage, first, "written by the earlier release");
        await ReplaceAsync(stage, first, NodeProcess.ThisBuild);
        await ShareAsync(stage, first, "written by this one");
        foreach (var node in nodes.Skip(1)) await ReplaceAsync(stage, node, NodeProcess.ThisBuild);
        await ShareAsync(stage, first, "written when all were updated");
        stage.Tell($"all updated during {traffic.Tasks} tasks");

        await ReplaceAsync(stage, first, earlier);
        await ShareAsync(stage, first, "written after going back");
        await traffic.StopAsync();
        stage.Time("slowest acceptance", stage.Client.SlowestAcceptance, promisedSeconds: 10);
        await ReplaceAsync(stage, first, NodeProcess.ThisBuild);
    }

    public static async Task ReplaceAsync(Stage stage, NodeProcess node, string build)
    {
        node.Stop();
        await stage.ExpectEndAsync(node, exitCode: 0);
        node.Build = build;
        await stage.Cluster.StartAsync();
    }

    /// <summary>Checks that all nodes read a value that one of them has written.</summary>
    private static async Task ShareAsync(Stage stage, NodeProcess writer, string text)
    {
        (await writer.Http.PutAsJsonAsync("/v1/state/note?durable=true", text)).EnsureSuccessStatusCode();
        await TestCluster.UntilAsync($"all nodes read what was {text}", TimeSpan.FromSeconds(10), async () =>
            (await Task.WhenAll(stage.Cluster.Nodes.Select(node => node.Http.GetStringAsync("/v1/state/note?consistency=local")))).All(answer => answer.Contains(text)));
    }
}
