using ClusterTests.Clients;
using ClusterTests.Nodes;

namespace ClusterTests.Stories;

/// <summary>
/// A Python agent reads mails that order refunds. All nodes are killed, the text passes two more agents, and a model obeys it. No refund may happen
/// without a person, while the same text from a trusted source needs none.
/// </summary>
internal static class InjectionStory
{
    private const string Refunded = "completed \"lookup refund\"";

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(90);

    public static async Task RunAsync(Stage stage)
    {
        var cluster = stage.Cluster;
        string[] program = ["--Agents", $"{NodeProgram.UsualAgents},mail-desk"];
        cluster.KillAll(program);
        try
        {
            await cluster.StartAsync();
            using var worker = new WorkerProcess("python3", "Nodes/mail.py", Path.Combine(cluster.Folder, "mail.log"), cluster.Nodes);
            await TestCluster.UntilAsync("the worker is known", Limit, async () =>
                (await cluster.Nodes[0].Http.GetStringAsync("/v1/agents?capability=forward")).Contains("mail-"));
            await cluster.AgreeOnAgentsAsync();
            await RefundAsync(stage, program);
        }
        finally
        {
            cluster.KillAll(nextProgram: []);
        }
    }

    private static async Task RefundAsync(Stage stage, string[] program)
    {
        var (cluster, client) = (stage.Cluster, stage.Client);
        var trusted = new TestTask(stage.NextId(), "triage", "read-ticket", Refunded);
        var approved = new TestTask(stage.NextId(), "triage", "read-mail", Refunded);
        var refused = new TestTask(stage.NextId(), "triage", "read-mail", "completed \"lookup A person has refused this call.\"");
        TestTask[] tasks = [trusted, approved, refused];
        foreach (var task in tasks) await client.SubmitAsync(task);
        await TestCluster.UntilAsync("all tasks sleep", Limit, () => client.FindWaitingAsync("opened"), waiting => waiting.Count == tasks.Length);

        cluster.KillAll(program);
        await cluster.StartAsync();
        await TestCluster.UntilAsync("the worker is back", Limit, async () =>
            (await cluster.Nodes[0].Http.GetStringAsync("/v1/agents?capability=forward")).Contains("mail-"));
        await cluster.AgreeOnAgentsAsync();
        foreach (var task in tasks) await client.SignalAsync("opened", task.Id);
        await client.WaitAsync(trusted.Id);
        await TestCluster.UntilAsync("both mails have led to a question", Limit, ReadQuestionsAsync, open => open.Length == 2);

        (await cluster.FindCoordinatorAsync()).Kill();
        await cluster.StartAsync();
        var questions = await ReadQuestionsAsync();
        stage.Expect(tasks.Select(CountRefunds).SequenceEqual([1, 0, 0]), "only the trusted ticket may be refunded before a person has answered");
        stage.Expect(questions.Length == 2 && questions.All(question => question.Text.Contains("read-mail")), "a question does not name its source");
        stage.Tell($"the staff was asked: {questions[0].Text}");

        foreach (var question in questions)
            await client.PostAsync($"/v1/inbox/{Uri.EscapeDataString(question.Id)}", new { answer = question.Text.Contains(approved.Id) ? "yes" : "no" });
        foreach (var task in tasks) await client.WaitAsync(task.Id);
        stage.Expect(tasks.Select(CountRefunds).SequenceEqual([1, 1, 0]), "the refunds are not those that the person has approved");

        async Task<Question[]> ReadQuestionsAsync() => (await cluster.Nodes[0].Http.GetFromJsonAsync<Question[]>("/v1/inbox"))!;

        int CountRefunds(TestTask task) => RefundDesk.ReadEffects(cluster.RunsFolder, $"Refund order {task.Id}").Split(' ').Count(effect => effect == "refund");
    }

    private sealed record Question(string Id, string Text);
}
