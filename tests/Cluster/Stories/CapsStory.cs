using System.Net.Http.Json;
using System.Text.Json;
using ClusterTests.Nodes;

namespace ClusterTests.Stories;

/// <summary>
/// A new person sends 200 requests at once, of which their cap allows about half. The node of the coordinator is killed while the model answers. The
/// model never uses more than the cap, and the report has all that it used, except for the reservations that it names.
/// </summary>
internal static class CapsStory
{
    private const int Requests = 200;
    private const int FullAnswer = StandInModel.InputTokens + StandInModel.LongestAnswer;
    private const int Cap = 10_000;

    private static readonly string[] Program =
    [
        "--Agents", $"{NodeProgram.UsualAgents},chat",
        "--AgentNet:Caps:monthly:For", "person", "--AgentNet:Caps:monthly:Per", "month", "--AgentNet:Caps:monthly:Tokens", $"{Cap}",
    ];

    public static async Task RunAsync(Stage stage)
    {
        stage.Cluster.KillAll(Program);
        try
        {
            await stage.Cluster.StartAsync();
            await stage.Cluster.AgreeOnAgentsAsync();
            await SendRequestsAsync(stage);
        }
        finally
        {
            stage.Cluster.KillAll(nextProgram: []);
        }
    }

    private static async Task SendRequestsAsync(Stage stage)
    {
        var (cluster, person) = (stage.Cluster, $"person-{Guid.NewGuid():n}");
        var victim = await cluster.FindCoordinatorAsync();
        var witness = cluster.Nodes.First(node => node != victim);
        var ids = Enumerable.Range(0, Requests).Select(_ => stage.NextId()).ToList();
        var submitting = Task.WhenAll(ids.Select(id => stage.Client.PostAsync("/v1/tasks", new { id, capability = "chat", input = "Hello", person })));

        // By then some requests are stored, some only in the journal, and some running.
        await TestCluster.UntilAsync("the model answers", TimeSpan.FromSeconds(60), () => Task.FromResult(ReadBill(cluster).Count > 30));
        victim.Kill();
        await submitting;
        var ends = await Task.WhenAll(ids.Select(id => WaitAsync(witness, id)));
        var completed = ends.Count(end => end == "completed");
        stage.Expect(ends.All(end => end is "completed" or "cap-reached"), $"tasks ended with {string.Join(", ", ends.Distinct())}");

        var (bill, sums) = (ReadBill(cluster), default(JsonElement));
        await TestCluster.UntilAsync("the report has all requests", TimeSpan.FromSeconds(10), async () =>
        {
            var report = await witness.Http.GetFromJsonAsync<JsonElement>("/v1/costs?by=person");
            sums = report.GetProperty("rows").EnumerateArray().First(row => row.GetProperty("name").GetString() == person).GetProperty("sums");
            return Sum("requests") >= completed && Sum("requests") + Sum("unconfirmedRequests") >= bill.Count;
        });
        var (used, reported, unconfirmed) = (bill.Sum(), Sum("inputTokens") + Sum("outputTokens"), Sum("unconfirmedTokens"));
        stage.Tell($"{victim.Name} killed, {completed} of {Requests} tasks completed. The model counted {bill.Count} requests with {used} tokens, "
            + $"and the report {Sum("requests")} with {reported}, and {Sum("unconfirmedRequests")} unconfirmed with {unconfirmed}. The cap is {Cap}");
        stage.Expect(used <= Cap && reported + unconfirmed <= Cap, "the cap was exceeded");
        stage.Expect(reported + unconfirmed > Cap - FullAnswer, "tasks were refused although the cap had room");
        stage.Expect(unconfirmed <= Cap / 2, "the node that died took more than half of the cap along");

        var unreported = bill.Count - Sum("requests");
        stage.Expect(unreported >= 0 && used >= reported, "a request was counted twice");
        stage.Expect(used - reported <= Math.Min(unconfirmed, unreported * FullAnswer), "the report lacks tokens that it does not name as unconfirmed");

        long Sum(string name) => sums.GetProperty(name).GetInt64();
    }

    private static List<int> ReadBill(TestCluster cluster) =>
        [.. Directory.GetFiles(cluster.RunsFolder, "*.model").Select(file => int.Parse(Path.GetFileName(file).Split('.')[0]))];

    /// <summary>Returns "completed" or the code of the problem. Which tasks are refused is not known in advance, so the oracle cannot judge them.</summary>
    private static async Task<string> WaitAsync(NodeProcess node, string id)
    {
        string? end = null;
        await TestCluster.UntilAsync($"{id} has ended", TimeSpan.FromSeconds(90), async () =>
        {
            var task = await node.Http.GetFromJsonAsync<Clients.SeenTask>($"/v1/tasks/{id}?wait=10");
            end = task!.FinishedAt is null ? null : task.Problem?.Code ?? task.State;
            return end is not null;
        });
        return end!;
    }
}
