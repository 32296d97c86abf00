using ClusterTests.Nodes;
using Support;

namespace ClusterTests.Stories;

/// <summary>Nodes that find each other by discovery. They are not those of the other stories.</summary>
internal static class BootstrapStory
{
    private const int Size = 3;
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);

    /// <summary>They form one network, even after all of them were killed.</summary>
    public static async Task RunAsync(Stage stage)
    {
        var nodes = await CreateAsync(stage, "bootstrap", firstHost: 11);
        try
        {
            stage.Tell($"{Size} nodes are one network {(await StartAllAsync(nodes)).TotalSeconds:0} s after their start");

            nodes.ForEach(node => node.Kill());
            stage.Tell($"again after {(await StartAllAsync(nodes)).TotalSeconds:0} s");
        }
        finally
        {
            nodes.ForEach(node => node.Dispose());
        }
    }

    /// <summary>A node that finds none of the others exits instead of forming its own network.</summary>
    public static async Task RunAloneAsync(Stage stage)
    {
        using var lonely = (await CreateAsync(stage, "lonely", firstHost: 21))[0];
        lonely.Start();
        await stage.ExpectGivenUpAsync(lonely);
    }

    private static async Task<List<NodeProcess>> CreateAsync(Stage stage, string name, int firstHost)
    {
        var folder = Directory.CreateDirectory(Path.Combine(stage.Cluster.RunsFolder, name)).FullName;
        var database = await stage.Postgres!.CreateDatabaseAsync(name);
        var hosts = Enumerable.Range(firstHost, Size).Select(number => $"127.0.0.{number}").ToList();
        var port = Ports.Take();
        return hosts.ConvertAll(host => new NodeProcess(host, host, Path.Combine(folder, $"{host}.log"),
        [
            "--Runs", stage.Cluster.RunsFolder, "--AgentNet:DataFolder", folder, "--AgentNet:Database", database,
            "--AgentNet:Name", host, "--AgentNet:Host", host, "--AgentNet:Discovery", string.Join(',', hosts),
            "--AgentNet:ManagementPort", $"{port}", "--Agents", "echo",

            // So many nodes on one machine miss heartbeats, and would otherwise remove each other.
            "--akka:cluster:failure-detector:acceptable-heartbeat-pause", "30s",
        ]));
    }

    private static Task<TimeSpan> StartAllAsync(List<NodeProcess> nodes) => TestCluster.UntilAsync("all nodes see each other", Limit, async () =>
    {
        foreach (var node in nodes.Where(node => !node.IsRunning)) node.Start();
        foreach (var node in nodes)
        {
            var members = await TestCluster.GetMembersAsync(node);
            if (members.Count(member => member.Status == "up") < Size) return false;
        }

        return true;
    });
}
