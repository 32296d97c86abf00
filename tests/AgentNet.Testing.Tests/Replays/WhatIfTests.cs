using System.Collections.Concurrent;
using AgentNet.AI.Evaluation.Replays;
using AgentNet.Exchanges;
using AgentNet.Messages;
using AgentNet.Scores;
using AgentNet.Storage;
using AgentNet.Tasks.Costs;
using AgentNet.Tenants;
using AgentNet.Testing.Tests.Scores;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Testing.Tests.Replays;

public sealed class WhatIfTests
{
    private static readonly ReplayPlan Unchanged = new("support");
    private static readonly ReplayPlan Small = Unchanged with { Model = "Small" };

    [Fact]
    public async Task A_hundred_conversations_show_no_difference_and_no_tool_runs()
    {
        await using var shop = await Shop.StartAsync();
        for (var number = 0; number < 110; number++) await shop.AskAsync($"order-{number}", $"support@{number % 100}");

        var report = await shop.ReplayAsync();

        report.Tasks.Select(task => (task.Outcome, task.Reason)).ShouldBe(Enumerable.Repeat((ReplayOutcome.Same, (string?)null), 110));
        report.Tasks[0].Replay!.Text.ShouldEndWith("order-9+order-109 refunded 219+mailed 220");
        (report.Replay.Calls, report.Replay.Usage.Cost).ShouldBe((220, report.Original.Usage.Cost));
        shop.Effects.Count.ShouldBe(220);
        shop.Large.Requests.Skip(330).SelectMany(options => options!.Tools!).ShouldAllBe(tool => tool.GetService<AIFunction>(null) == null);
        (await shop.Network.Services.GetRequiredService<TranscriptClient>().GetAsync("support@9")).Count.ShouldBe(2);
    }

    [Fact]
    public async Task Another_model_gets_results_by_name_and_arguments_and_stops_at_a_call_without_one()
    {
        var small = new ShopModel(question => question switch
        {
            "reordered" => [("mail", new { input = question }), ("refund", new { amount = 5, order = question })],
            "twice" => [("mail", new { input = question }), ("mail", new { input = question })],
            _ => [("refund", new { order = question, amount = 500 })],
        });
        await using var shop = await Shop.StartAsync(small, net =>
        {
            net.Services.AddKeyedSingleton<IChatClient>("judge", new ScriptedModel().Reply("5").Reply("3"));
            net.AddScore("support", "mails-last", (_, answer) => answer.EndsWith("mailed 2", StringComparison.Ordinal) ? 1 : 0)
                .AddEvaluator("support", new Relevance(), "judge");
        });
        foreach (var id in (string[])["reordered", "twice", "generous"]) await shop.AskAsync(id);
        await shop.Network.Services.GetRequiredService<ScoreClient>().VoteAsync("reordered", isUp: true);

        var report = await shop.ReplayAsync(Small, new Budget { Tokens = 1_000_000 });

        report.Tasks.Select(task => task.Outcome).ShouldBe([ReplayOutcome.UnrecordedCall, ReplayOutcome.UnrecordedCall, ReplayOutcome.Changed]);
        report.Tasks[2].Replay!.Text.ShouldEndWith("mailed 2+refunded 1");
        (report.ChangedAnswers, report.ChangedCalls, report.Original.Usage.Cost, report.Replay.Usage.Cost).ShouldBe((1, 1, 0.03, 0.003));
        report.Original.Scores.Select(Show).ShouldBe(["mails-last 1 Code", "topic-relevance 1 Model", "vote 1 Person"]);
        report.Replay.Scores.Select(Show).ShouldBe(["mails-last 0 Code", "topic-relevance 0.5 Model"]);
        shop.Effects.Count.ShouldBe(6);

        var costs = await shop.Network.Services.GetRequiredService<CostStore>().ReadAsync(new CostQuery("capability", new(2000, 1, 1), new(2100, 1, 1)));
        costs.Rows.Select(row => (row.Name, row.Sums.Requests, row.Sums.Cost)).ShouldBe([("support", 9, 0.09), (".replay", 8, 0.006)]);

        static string Show(MeanScore score) => $"{score.Name} {score.Mean} {score.Source}";
    }

    [Fact]
    public async Task Instructions_are_the_recorded_ones_unless_the_replay_sets_others_or_the_current_build()
    {
        await using var shop = await Shop.StartAsync();
        await shop.AskAsync("a");
        (await shop.ReplayAsync(Unchanged with { UsesCurrentBuild = true })).Tasks[0].Outcome.ShouldBe(ReplayOutcome.Same);
        shop.Instructions = "Be kind.";
        shop.MoreTools.Add(AIFunctionFactory.Create(() => shop.Effects.Enqueue("closed"), "close"));

        (await shop.ReplayAsync()).Tasks[0].Outcome.ShouldBe(ReplayOutcome.Same);
        (await shop.ReplayAsync(Unchanged with { Instructions = "Be brief." })).Tasks[0].Replay!.Text.ShouldStartWith("Be brief. ");
        (await shop.ReplayAsync(Unchanged with { UsesCurrentBuild = true })).Tasks[0].Replay!.Text.ShouldMatch(@"^Be kind\. \S*close");

        shop.Providers.Add(new Memory(shop.Effects));
        (await shop.ReplayAsync()).Tasks[0].Outcome.ShouldBe(ReplayOutcome.Same);
        (await shop.ReplayAsync(Unchanged with { UsesCurrentBuild = true })).Tasks[0].Reason!.ShouldContain("context providers");
        shop.Effects.Count.ShouldBe(2);
    }

    [Fact]
    public async Task A_function_of_the_agent_that_the_record_lacks_never_runs()
    {
        await using var shop = await Shop.StartAsync();
        await shop.AskAsync("a");
        shop.MoreTools.Add(AIFunctionFactory.Create(() => shop.Effects.Enqueue("closed"), "close"));
        shop.Large.Plan = _ => [("close", new { })];

        (await shop.ReplayAsync()).Tasks[0].Outcome.ShouldBe(ReplayOutcome.UnrecordedCall);
        shop.Effects.ShouldBe(["refunded", "mailed"]);
    }

    [Theory]
    [InlineData(false, "UnrecordedCall")]
    [InlineData(true, "Skipped")]
    public async Task A_client_with_functions_of_its_own_never_runs_them(bool hasOuterLayer, string outcome)
    {
        var runs = 0;
        var builder = new ShopModel(_ => [("erase", new { })]).AsBuilder();
        if (hasOuterLayer) builder.ConfigureOptions(options => options.Temperature = 0);
        builder.UseFunctionInvocation(configure: client => client.AdditionalTools = [AIFunctionFactory.Create(() => runs++, "erase")]);
        await using var shop = await Shop.StartAsync(builder.Build());
        await shop.AskAsync("a");

        $"{(await shop.ReplayAsync(Small)).Tasks[0].Outcome}".ShouldBe(outcome);
        runs.ShouldBe(0);
    }

    [Fact]
    public async Task Code_and_tools_of_the_provider_are_refused()
    {
        await using var shop = await Shop.StartAsync();
        shop.MoreTools.Add(new HostedWebSearchTool());
        await shop.AskAsync("a");

        (await shop.ReplayAsync()).Tasks[0].Reason!.ShouldContain("which the provider of the model would run");
        (await Should.ThrowAsync<AgentNetException>(shop.ReplayAsync(new ReplayPlan("mail")))).Message.ShouldContain("is not an agent with a model");
        (await shop.ReplayAsync(Unchanged with { Model = "smal" })).Problem!.Message.ShouldContain("no model 'smal'");
        (shop.Large.Requests.Count, shop.Effects.Count).ShouldBe((3, 2));
    }

    [Fact]
    public async Task A_replay_continues_after_a_pause_survives_a_failed_request_and_ends_at_its_budget()
    {
        await using var shop = await Shop.StartAsync();
        foreach (var id in (string[])["a", "b", "c", "d"]) await shop.AskAsync(id);
        shop.Large.BeforeAnswer = request => request switch
        {
            16 => throw new TaskPostponedException(TimeSpan.FromSeconds(5), "Wait."),
            17 => throw new InvalidOperationException("The key sk-1 is wrong."),
            _ => Task.CompletedTask,
        };

        var report = await shop.ReplayAsync(budget: new Budget { Tokens = 6000 });

        report.Tasks.Select(task => task.Outcome).ShouldBe([ReplayOutcome.Same, ReplayOutcome.Failed, ReplayOutcome.Same, ReplayOutcome.NotRun]);
        report.Tasks[1].Reason!.ShouldNotContain("sk-1");
        report.Problem!.Code.ShouldBe("budget-exceeded");
    }

    [Fact]
    public async Task A_tenant_replays_only_its_tasks_and_results_are_deleted_with_them()
    {
        await using var shop = await Shop.StartAsync();
        var conversations = shop.Network.Services.GetRequiredService<ConversationStore>();
        var records = shop.Network.Services.GetRequiredService<ReplayRecords>();
        await shop.AskAsync("other");
        using var tenant = Tenant.Use("acme");
        foreach (var id in (string[])["a", "b"]) await shop.AskAsync(id, $"support@{id}");
        var report = await shop.ReplayAsync();
        report.Tasks.Select(task => (task.TaskId, task.Outcome)).ShouldBe([("b", ReplayOutcome.Same), ("a", ReplayOutcome.Same)]);

        await conversations.DeleteTasksAsync("support@acme~a", default);
        await records.SaveAsync($"acme~{report.Id}", report.Tasks[1] with { TaskId = "acme~a" }, default);

        (await shop.Replays.GetAsync(report.Id, _ => true, default)).Tasks[1].ShouldBe(new ReplayedTask("a", ReplayOutcome.NotRun));
        (await Should.ThrowAsync<AgentNetException>(shop.Replays.GetAsync(report.Id, _ => false, default))).Code.ShouldBe("not-allowed");
        using (Tenant.Use("rival"))
            (await Should.ThrowAsync<AgentNetException>(shop.Replays.GetAsync(report.Id, _ => true, default))).Code.ShouldBe("unknown-task");
    }

    private sealed class Memory(ConcurrentQueue<string> effects) : AIContextProvider
    {
        protected override ValueTask<AIContext> ProvideAIContextAsync(InvokingContext context, CancellationToken cancellationToken = default)
        {
            effects.Enqueue("remembered");
            return ValueTask.FromResult(new AIContext());
        }
    }
}
