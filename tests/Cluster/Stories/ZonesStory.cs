using System.Net.Http.Json;
using System.Text.Json;
using ClusterTests.Clients;
using ClusterTests.Nodes;

namespace ClusterTests.Stories;

/// <summary>
/// Of three zones, two are in the region "eu" and one is in "us". Each dies in turn under load. Every pool keeps an agent, tasks for "eu" go on, and those
/// for "us" wait for their region. The agents themselves record where their code has run.
/// </summary>
internal static class ZonesStory
{
    private static readonly string[] Regions = ["eu", "eu", "us"];
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(90);

    public static async Task RunAsync(Stage stage)
    {
        var cluster = stage.Cluster;
        cluster.KillAll(["--Agents", $"{NodeProgram.UsualAgents},traveller"]);
        foreach (var (node, region) in cluster.Nodes.Zip(Regions))
            node.Program = [.. node.Program, "--AgentNet:Region", region, "--AgentNet:Zone", $"zone-{node.Name}"];
        try
        {
            await StartAndSpreadAsync(stage);
            var members = await TestCluster.GetMembersAsync(cluster.Nodes[0]);
            stage.Expect(members.TrueForAll(member => member.Zone == $"zone-{member.Name}"), "the nodes do not show their zones");
            await ExpectOwnZoneAsync(stage);
            foreach (var victim in cluster.Nodes) await LoseZoneAsync(stage, victim);

            var runs = Directory.GetFiles(cluster.RunsFolder, "*.visit").Select(file => Path.GetFileName(file).Split('.')).ToList();
            var strays = runs.Count(run => run[0] != run[1]);
            stage.Tell($"bound code ran {runs.Count} times, {strays} of them in another region");
            stage.Expect(runs.Count > 0 && strays == 0, "a bound task ran in another region");
        }
        finally
        {
            cluster.KillAll(nextProgram: []);
        }
    }

    private static async Task ExpectOwnZoneAsync(Stage stage)
    {
        foreach (var node in stage.Cluster.Nodes)
        {
            var task = TestTask.Echo(stage.NextId(), "near");
            await stage.Client.SubmitAsync(task, only: node);
            var place = (await stage.Client.WaitAsync(task.Id)).Attempts[0].Node!;
            stage.Expect(place.StartsWith($"{node.Host}:", StringComparison.Ordinal), $"a task that {node.Name} accepted ran on {place}");
        }
    }

    private static async Task LoseZoneAsync(Stage stage, NodeProcess victim)
    {
        var (client, witness) = (stage.Client, stage.Cluster.Nodes.First(node => node != victim));
        var traffic = stage.StartTraffic();
        var sleepers = await SubmitAsync(stage, "travel");
        foreach (var task in sleepers)
            await TestCluster.UntilAsync($"{task.Id} sleeps", Limit, async () => (await GetAsync(witness, task)).AsleepSince is not null);
        var running = await SubmitAsync(stage, "visit");

        victim.Kill();
        var lost = (await GetPoolsAsync(witness)).Where(pool => pool.All(node => node is null || node == victim.Name)).Select(pool => pool.Key).ToList();
        stage.Expect(lost.Count == 0, $"without {victim.Name}, these pools had no agent: {string.Join(", ", lost)}");

        var later = await SubmitAsync(stage, "visit");
        await Task.WhenAll(sleepers.Select(task => client.SignalAsync("go", task.Id)));
        List<TestTask> all = [.. sleepers, .. running, .. later];
        var left = Regions.Where((_, index) => stage.Cluster.Nodes[index] != victim).ToList();
        await Task.WhenAll(all.Where(task => left.Contains(task.Region!)).Select(task => client.WaitAsync(task.Id)));
        foreach (var task in later.Concat(sleepers).Where(task => !left.Contains(task.Region!)))
        {
            await TestCluster.UntilAsync($"{task.Id} says that it waits for its region", Limit, async () =>
                (await GetAsync(witness, task)).WaitsFor?.Contains($"AgentNet:Region={task.Region}") == true);
        }

        await StartAndSpreadAsync(stage);
        await Task.WhenAll(all.Select(task => client.WaitAsync(task.Id)));
        await traffic.StopAsync();
    }

    /// <summary>Submits tasks for both regions, half of them to conversations.</summary>
    private static async Task<List<TestTask>> SubmitAsync(Stage stage, string capability)
    {
        List<TestTask> tasks =
        [
            .. from region in Regions.Distinct()
               from number in Enumerable.Range(0, 10)
               let id = stage.NextId()
               select new TestTask(id, capability, region, $"completed \"{region}\"", number % 2 == 0 ? null : $"traveller@{id}") { Region = region },
        ];
        await Task.WhenAll(tasks.Select(stage.Client.SubmitAsync));
        return tasks;
    }

    private static async Task StartAndSpreadAsync(Stage stage)
    {
        await stage.Cluster.StartAsync();
        var took = await TestCluster.UntilAsync("each pool is in all zones", Limit, async () =>
            (await GetPoolsAsync(stage.Cluster.Nodes[0])).All(pool => pool.OfType<string>().Distinct().Count() == Regions.Length));
        await stage.Cluster.AgreeOnAgentsAsync();
        stage.Tell($"pools spread in {took.TotalSeconds:0} s");
    }

    /// <summary>Returns the nodes of the active agents of each pool, or a single null if it has none.</summary>
    private static async Task<ILookup<string, string?>> GetPoolsAsync(NodeProcess node)
    {
        string[] pools = [.. NodeProgram.UsualAgents.Split(','), "traveller"];
        var page = await node.Http.GetFromJsonAsync<JsonElement>("/v1/agents?pageSize=1000&status=active");
        var agents = page.GetProperty("agents").Deserialize<List<SeenAgent>>(JsonSerializerOptions.Web)!;
        return pools.LeftJoin(agents, pool => pool, agent => agent.Name, (pool, agent) => (pool, Node: agent?.NodeName))
            .ToLookup(one => one.pool, one => one.Node);
    }

    private static async Task<SeenTask> GetAsync(NodeProcess node, TestTask task) => (await node.Http.GetFromJsonAsync<SeenTask>($"/v1/tasks/{task.Id}"))!;

    private sealed record SeenAgent(string Name, string? NodeName);
}
