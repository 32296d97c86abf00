using ClusterTests.Clients;
using ClusterTests.Nodes;

namespace ClusterTests.Stories;

/// <summary>
/// Nodes of an earlier release are updated to this one, one by one. Then the first is rolled back, and updated again. No client notices, and each
/// release reads the data that the other has written.
/// </summary>
internal static class UpgradeStory
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    /// <summary>
    /// Exchanges with a model wait for an approval throughout the update, after one finished function. They then repeat nothing. An agent of the new
    /// release reads no untrusted source until the last earlier node is gone, since that would lose the mark.
    /// </summary>
    public static async Task RunWithApprovalsAsync(Stage stage)
    {
        TestTask[] refunds = [Refund(stage.NextId(), agent: null), Refund(stage.NextId(), "refunds@ada")];
        foreach (var refund in refunds) await stage.Client.SubmitAsync(refund);
        await TestCluster.UntilAsync("the refunds wait for approvals", Limit, async () => (await ReadQuestionsAsync()).Length == refunds.Length);
        var questions = await ReadQuestionsAsync();
        ExpectEffects("lookup request1 request2");

        var guarded = Refund(stage.NextId(), agent: null) with { Capability = "guarded" };
        await RunAsync(stage, whileRolledBack: async () =>
        {
            var updated = stage.Cluster.Nodes[1];
            await stage.Client.SubmitAsync(guarded, only: updated);
            await TestCluster.UntilAsync("the task waits for the update", Limit, async () =>
                (await updated.Http.GetStringAsync($"/v1/tasks/{guarded.Id}")).Contains("Update all nodes"));
            ExpectEffectsOf(guarded, "request1");
        });

        await TestCluster.UntilAsync("the rule asks a person", Limit, async () => (await ReadQuestionsAsync()).Length == refunds.Length + 1);
        questions = [.. questions.Union(await ReadQuestionsAsync())];
        refunds = [.. refunds, guarded];
        ExpectEffects("lookup request1 request2");
        foreach (var question in questions) await stage.Client.PostAsync($"/v1/inbox/{Uri.EscapeDataString(question.Id)}", new { answer = "yes" });
        foreach (var refund in refunds) await stage.Client.WaitAsync(refund.Id);
        ExpectEffects("lookup refund request1 request2 request3");

        static TestTask Refund(string id, string? agent) => new(id, "refunds", id, "completed \"lookup refund\"", agent);

        async Task<Question[]> ReadQuestionsAsync() => (await stage.Cluster.Nodes[0].Http.GetFromJsonAsync<Question[]>("/v1/inbox"))!;

        void ExpectEffects(string expected) => Array.ForEach(refunds, refund => ExpectEffectsOf(refund, expected));

        void ExpectEffectsOf(TestTask refund, string expected)
        {
            var effects = RefundDesk.ReadEffects(stage.Cluster.RunsFolder, refund.Id);
            stage.Expect(effects == expected, $"{refund.Id} has the effects '{effects}' instead of '{expected}'.");
        }
    }

    public static Task RunAsync(Stage stage) => RunAsync(stage, whileRolledBack: () => Task.CompletedTask);

    public static async Task ReplaceAsync(Stage stage, NodeProcess node, string build)
    {
        node.Stop();
        await stage.ExpectEndAsync(node, exitCode: 0);
        node.Build = build;
        await stage.Cluster.StartAsync();
    }

    private static async Task RunAsync(Stage stage, Func<Task> whileRolledBack)
    {
        var (nodes, traffic) = (stage.Cluster.Nodes, stage.StartTraffic());
        var (first, earlier) = (nodes[0], nodes[0].Build);
        await ShareAsync(stage, first, "written by the earlier release");
        await ReplaceAsync(stage, first, NodeProcess.ThisBuild);
        await ShareAsync(stage, first, "written by this one");
        await TestCluster.UntilAsync("the updated node tells the releases apart", Limit, async () =>
            (await first.Http.GetFromJsonAsync<Network>("/v1/cluster"))!.Members
                .All(member => member.Release is not null && (member.Release is "0.2a" or "0.2c") == (member.Name != first.Name)));
        foreach (var node in nodes.Skip(1)) await ReplaceAsync(stage, node, NodeProcess.ThisBuild);
        await ShareAsync(stage, first, "written when all were updated");
        stage.Tell($"all updated during {traffic.Tasks} tasks");

        await ReplaceAsync(stage, first, earlier);
        await ShareAsync(stage, first, "written after going back");
        await traffic.StopAsync();
        stage.Time("slowest acceptance", stage.Client.SlowestAcceptance, promisedSeconds: 10);
        await whileRolledBack();
        await ReplaceAsync(stage, first, NodeProcess.ThisBuild);
    }

    /// <summary>Checks that all nodes read a value that one of them has written.</summary>
    private static async Task ShareAsync(Stage stage, NodeProcess writer, string text)
    {
        (await writer.Http.PutAsJsonAsync("/v1/state/note?durable=true", text)).EnsureSuccessStatusCode();
        await TestCluster.UntilAsync($"all nodes read what was {text}", TimeSpan.FromSeconds(10), async () =>
            (await Task.WhenAll(stage.Cluster.Nodes.Select(node => node.Http.GetStringAsync("/v1/state/note?consistency=local")))).All(answer => answer.Contains(text)));
    }

    private sealed record Question(string Id);

    private sealed record Network(ClusterMember[] Members);
}
