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
    /// Exchanges with a model wait for an approval throughout the update, after one finished function. One of them waits because it has read an
    /// untrusted source. They then repeat nothing.
    /// </summary>
    public static async Task RunAsync(Stage stage)
    {
        TestTask[] refunds = [Refund(stage, "refunds"), Refund(stage, "refunds", "refunds@ada"), Refund(stage, "guarded")];
        foreach (var refund in refunds) await stage.Client.SubmitAsync(refund);
        var questions = await WaitForApprovalsAsync(stage, refunds);

        await UpdateAsync(stage, whileRolledBack: () => Task.CompletedTask);
        await ApproveAsync(stage, refunds, questions);
    }

    /// <summary>
    /// The same, but an agent of this release reads no untrusted source until the last earlier node is gone, which would lose the mark. The network
    /// of both releases refuses a node of 0.2b.
    /// </summary>
    public static async Task RunWithoutMarksAsync(Stage stage)
    {
        TestTask[] refunds = [Refund(stage, "refunds"), Refund(stage, "refunds", "refunds@ada")];
        foreach (var refund in refunds) await stage.Client.SubmitAsync(refund);
        var questions = await WaitForApprovalsAsync(stage, refunds);

        var guarded = Refund(stage, "guarded");
        await UpdateAsync(stage, whileRolledBack: async () =>
        {
            await OldReleaseStory.ExpectOldBuildRefusedInSchemaAsync(stage, stage.Cluster.Nodes[^1]);

            var updated = stage.Cluster.Nodes[1];
            await stage.Client.SubmitAsync(guarded, only: updated);
            await TestCluster.UntilAsync("the task waits for the update", Limit, async () =>
                (await updated.Http.GetStringAsync($"/v1/tasks/{guarded.Id}")).Contains("Update all nodes"));
            ExpectEffects(stage, [guarded], "request1");
        });
        await ApproveAsync(stage, [.. refunds, guarded], questions);
    }

    /// <summary>Checks that all nodes read a value that one of them has written.</summary>
    public static async Task ShareAsync(Stage stage, NodeProcess writer, string text)
    {
        (await writer.Http.PutAsJsonAsync("/v1/state/note?durable=true", text)).EnsureSuccessStatusCode();
        await ExpectSharedAsync(stage, text);
    }

    public static Task ExpectSharedAsync(Stage stage, string text) =>
        TestCluster.UntilAsync($"all nodes read what was {text}", TimeSpan.FromSeconds(10), async () =>
            (await Task.WhenAll(stage.Cluster.Nodes.Select(node => node.Http.GetStringAsync("/v1/state/note?consistency=local"))))
            .All(answer => answer.Contains(text)));

    public static async Task ReplaceAsync(Stage stage, NodeProcess node, string build)
    {
        node.Stop();
        await stage.ExpectEndAsync(node, exitCode: 0);
        node.Build = build;
        await stage.Cluster.StartAsync();
    }

    private static async Task UpdateAsync(Stage stage, Func<Task> whileRolledBack)
    {
        var (nodes, traffic) = (stage.Cluster.Nodes, stage.StartTraffic());
        var (first, earlier) = (nodes[0], nodes[0].Build);
        await ShareAsync(stage, first, "written by the earlier release");
        await ReplaceAsync(stage, first, NodeProcess.ThisBuild);
        await ShareAsync(stage, first, "written by this one");
        await TestCluster.UntilAsync("the updated node tells the releases apart", Limit, async () =>
        {
            var members = await TestCluster.GetMembersAsync(first);
            var own = members.Single(member => member.Name == first.Name).Release;
            return members.All(member => member.Release is not null && (member.Release == own) == (member.Name == first.Name));
        });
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

    private static TestTask Refund(Stage stage, string capability, string? agent = null)
    {
        var id = stage.NextId();
        return new(id, capability, id, "completed \"lookup refund\"", agent);
    }

    private static async Task<Question[]> WaitForApprovalsAsync(Stage stage, TestTask[] refunds)
    {
        Question[] questions = [];
        await TestCluster.UntilAsync("the refunds wait for approvals", Limit, async () =>
            (questions = (await stage.Cluster.Nodes[0].Http.GetFromJsonAsync<Question[]>("/v1/inbox"))!).Length == refunds.Length);
        ExpectEffects(stage, refunds, "lookup request1 request2");
        return questions;
    }

    /// <param name="earlier">The questions from before the update, which must still be open.</param>
    private static async Task ApproveAsync(Stage stage, TestTask[] refunds, Question[] earlier)
    {
        foreach (var question in earlier.Union(await WaitForApprovalsAsync(stage, refunds)))
            await stage.Client.PostAsync($"/v1/inbox/{Uri.EscapeDataString(question.Id)}", new { answer = "yes" });
        foreach (var refund in refunds) await stage.Client.WaitAsync(refund.Id);
        ExpectEffects(stage, refunds, "lookup refund request1 request2 request3");
    }

    private static void ExpectEffects(Stage stage, TestTask[] refunds, string expected)
    {
        foreach (var refund in refunds)
        {
            var effects = RefundDesk.ReadEffects(stage.Cluster.RunsFolder, refund.Id);
            stage.Expect(effects == expected, $"{refund.Id} has the effects '{effects}' instead of '{expected}'.");
        }
    }

    private sealed record Question(string Id);
}
