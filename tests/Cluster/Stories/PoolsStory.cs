using System.Net.Http.Json;
using System.Text.Json;
using ClusterTests.Clients;
using ClusterTests.Nodes;

namespace ClusterTests.Stories;

/// <summary>A pool grows with its backlog, also after the node that scales it was killed. Then it shrinks while tasks keep coming.</summary>
internal static class PoolsStory
{
    private const int Min = 2;
    private const int Max = 12;

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(120);

    public static async Task RunAsync(Stage stage)
    {
        stage.Cluster.KillAll(["--Agents", $"{NodeProgram.UsualAgents},clerk", "--AgentNet:Pools:clerk:Instances", $"{Min}..{Max}"]);
        try
        {
            await stage.Cluster.StartAsync();
            await stage.Cluster.AgreeOnAgentsAsync();
            await GrowAsync(stage);
            await ShrinkAsync(stage);
        }
        finally
        {
            stage.Cluster.KillAll(nextProgram: []);
        }
    }

    private static async Task GrowAsync(Stage stage)
    {
        var backlog = Enumerable.Range(0, 150).Select(_ => Stamp(stage, 1000)).ToList();
        var submitted = Task.WhenAll(backlog.Select(stage.Client.SubmitAsync));
        await TestCluster.UntilAsync("the pool grows", Limit, async () => (await GetPoolAsync(stage)).Count > Min);

        var pool = await GetPoolAsync(stage);
        stage.Cluster.Nodes.Single(node => node.Name == pool.Single(agent => agent.Id == "clerk-1").NodeName).Kill();
        var took = await TestCluster.UntilAsync("the pool has its maximum", Limit, async () => (await GetPoolAsync(stage)).Count == Max);
        stage.Tell($"its node was killed at {pool.Count} agents, and the pool had {Max} after {took.TotalSeconds:0} s");
        await submitted;
        await Task.WhenAll(backlog.Select(task => stage.Client.WaitAsync(task.Id)));
    }

    private static async Task ShrinkAsync(Stage stage)
    {
        var count = 0;
        var took = await TestCluster.UntilAsync("the pool has its minimum", Limit, async () =>
        {
            var task = Stamp(stage, 100);
            var ended = await stage.Client.RunAsync(task);
            stage.Expect(ended.Attempts is [_], $"{task.Id} was interrupted");
            count++;
            return (await GetPoolAsync(stage)).Count == Min;
        });
        stage.Tell($"back at {Min} after {took.TotalSeconds:0} s and {count} tasks");
    }

    private static TestTask Stamp(Stage stage, int milliseconds) => new(stage.NextId(), "stamp", milliseconds, $"completed {milliseconds}");

    private static async Task<List<SeenAgent>> GetPoolAsync(Stage stage)
    {
        var page = await stage.Cluster.PickReady()!.Http.GetFromJsonAsync<JsonElement>("/v1/agents?capability=stamp&pageSize=100");
        return page.GetProperty("agents").Deserialize<List<SeenAgent>>(JsonSerializerOptions.Web)!;
    }

    private sealed record SeenAgent(string Id, string? NodeName);
}
