using System.Net.Http.Json;
using System.Text.Json.Nodes;
using ClusterTests.Nodes;

namespace ClusterTests.Stories;

/// <summary>The node with the manager of groups is killed while half of the calls are awarded, and the others still lack an offer.</summary>
internal static class BiddingStory
{
    private const int Calls = 20;

    public static async Task RunAsync(Stage stage)
    {
        var (client, id) = (stage.Client, stage.NextId());
        var path = $"/v1/groups/{id}";
        await client.PostAsync("/v1/groups", new { id });
        await client.PostAsync($"{path}/join/sleep-1", new { });
        await client.PostAsync($"{path}/join/sleep-2", new { });
        var before = await client.CountTasksAsync("capability=sleep");
        for (var call = 0; call < Calls; call++)
        {
            await client.PostAsync($"{path}/calls", new { id = $"{call}", capability = "sleep", input = 3000, timeToBidSeconds = 600, endsGroup = true });
            await client.PostAsync($"{path}/calls/{call}/bid/sleep-2", new { price = 1 });
        }

        // All singletons run on the oldest node.
        var victim = await stage.Cluster.FindCoordinatorAsync();
        for (var call = 0; call < Calls; call++)
        {
            if (call == Calls / 2) victim.Kill();
            await client.PostAsync($"{path}/calls/{call}/bid/sleep-1", new { price = 2 });
        }

        var witness = stage.Cluster.Nodes.First(node => node != victim);
        await TestCluster.UntilAsync("the group has ended", TimeSpan.FromSeconds(90), async () => (await GetGroupAsync())["endedAt"] is not null);
        var completed = (await GetGroupAsync())["calls"]!.AsArray().Count(call => $"{call!["state"]} {call["winner"]}" == "completed sleep-2");
        var tasks = await client.CountTasksAsync("capability=sleep") - before;
        stage.Tell($"{victim.Name} killed, {completed} calls completed by the cheaper member in {tasks} tasks");
        stage.Expect(completed == Calls && tasks == Calls, $"both numbers should be {Calls}");

        async Task<JsonNode> GetGroupAsync() => (await witness.Http.GetFromJsonAsync<JsonNode>(path))!;
    }
}
