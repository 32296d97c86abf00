using System.Collections.Concurrent;
using System.IO.Compression;
using AgentNet.Node.Updates;
using AgentNet.People;
using AgentNet.Signals;
using AgentNet.Storage;
using AgentNet.Tasks;
using Microsoft.Agents.AI;
using Microsoft.Agents.AI.Workflows;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace AgentNet.ReadyAgents.Tests.Conversations;

/// <summary>Continues the conversations and tasks that each release has stored with tests/Compatibility/WriteStore.cs.</summary>
[Trait("Speed", "Slow")]
[NotUnder(Profile.Tenant, "The stored conversations have no tenant.")]
public sealed class EarlierStoreTests : IAsyncLifetime
{
    private readonly LogNode _node = new() { UsesProfile = false };

    public static TheoryData<string> ReleaseCommits { get; } = [.. Formats.Releases.Select(release => release.Commit)];

    public static TheoryData<string> ReleasesWithSleepingTasks { get; } = [.. SleepingCommits];

    // The first release has kept its registry only in memory.
    public static TheoryData<string> ReleasesWithRegistry { get; } = [.. Formats.Releases.Skip(1).Select(release => release.Commit)];

    // WriteStore.cs stores sleeping tasks since 0.3.
    private static IEnumerable<string> SleepingCommits =>
        Formats.Releases.Where(release => release.DataFormat >= Feature.SleepingTrees).Select(release => release.Commit);

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _node.DisposeAsync();

    [Theory]
    [MemberData(nameof(ReleaseCommits))]
    public async Task Conversations_continue_whole_and_keep_the_way_back_until_a_setting_ends_it(string release)
    {
        await UnpackAsync(release, _node);
        _node.Settings["AgentNet:Service"] = "shop";
        _node.Settings["AgentNet:Defaults"] = TestDefaults.Oldest;

        // The hosts of the tests turn this on under all defaults.
        _node.Settings["AgentNet:CompactConversations"] = "false";
        await _node.InitializeAsync();
        await ContinueAsync("short", turn: 4);
        _node.Get<Database>().Format.ShouldBe(SleepingCommits.Contains(release) ? Feature.ConversationLog : Formats.Oldest);

        _node.Settings["AgentNet:Defaults"] = "0.3";
        _node.Settings["AgentNet:CompactConversations"] = "true";
        await _node.RestartAsync();
        await ContinueAsync("short", turn: 5);
        await ContinueAsync("long", turn: 4);
        _node.Get<Database>().Format.ShouldBe(Feature.ConversationLog);

        // A conversation that has begun its log keeps it.
        _node.Settings["AgentNet:CompactConversations"] = "false";
        await _node.RestartAsync();
        await ContinueAsync("short", turn: 6);
        await ContinueAsync("long", turn: 5);
    }

    [Theory]
    [MemberData(nameof(ReleasesWithSleepingTasks))]
    public async Task Sleeping_tasks_continue_and_repeat_nothing(string release)
    {
        var shop = new ShopNode();
        try
        {
            await UnpackAsync(release, shop);
            await shop.InitializeAsync();
            var signals = shop.Services.GetRequiredService<SignalClient>();
            var inbox = shop.Services.GetRequiredService<InboxClient>();
            shop.Model.Answer("Approved");

            await signals.SendAsync("packed", "signalled", "yes");
            await signals.SendAsync("packed", "parent", "yes");
            await signals.SendAsync("packed", "undone", "no");
            var questions = (await inbox.GetAsync()).Where(question => question.TaskId != "team").ToList();
            questions.Select(question => question.TaskId).ShouldBe(["asked", "approved"], ignoreOrder: true);
            foreach (var question in questions) await inbox.AnswerAsync(question.Id, "yes");

            foreach (var id in (string[])["signalled", "asked", "parent"])
                (await shop.WaitAsync(id)).ShouldBe($"reserved earlier, charged {id} earlier, yes");
            (await shop.WaitAsync("undone")).ShouldBe("not-shipped");
            (await shop.WaitAsync("approved")).ShouldBe("Approved");
            shop.Model.LastRequest.ShouldBe(["user: approved", "assistant: call look_up", "tool: look_up now"]);
            shop.Effects.ShouldBe(["look_up", "release what was reserved earlier"], ignoreOrder: true);
        }
        finally
        {
            await shop.DisposeAsync();
        }
    }

    [Theory]
    [MemberData(nameof(ReleasesWithSleepingTasks))]
    public async Task A_team_gets_a_member_while_its_thread_waits_for_an_approval(string release)
    {
        var shop = new ShopNode();
        try
        {
            await UnpackAsync(release, shop);
            await shop.InitializeAsync();
            var inbox = shop.Services.GetRequiredService<InboxClient>();
            shop.Model.Answer("It is refunded.");

            await inbox.AnswerAsync((await inbox.GetAsync()).Single(question => question.TaskId == "team").Id, "yes");

            (await shop.WaitAsync("team")).ShouldBe("It is refunded.");
            shop.Effects.ShouldBe(["refund"]);
            shop.Model.LastRequest.ShouldContain("user: Hello");
            shop.Model.LastRequest.ShouldContain(message => message.EndsWith("Answer 1"));
            shop.Model.LastRequest.ShouldContain(message => message.Contains("In stock") && message.Contains("refund now"));
        }
        finally
        {
            await shop.DisposeAsync();
        }
    }

    [Theory]
    [MemberData(nameof(ReleasesWithRegistry))]
    public async Task The_check_reads_a_store_that_this_release_has_never_opened(string release)
    {
        var shop = new ShopNode();
        try
        {
            await UnpackAsync(release, shop);
            var stored = await File.ReadAllBytesAsync(Path.Combine(shop.DataFolder, "agentnet.db"));

            var report = await shop.CheckAsync();

            var threads = report.Verdicts.Where(verdict => verdict is { IsThread: true, Name: "support" });
            threads.Select(verdict => verdict.Forecast).ShouldBe([Forecast.GoesOn, Forecast.GoesOn]);
            report.Verdicts.Where(verdict => verdict.Forecast is not (Forecast.GoesOn or Forecast.Rebuilt)).ShouldBeEmpty();
            if (SleepingCommits.Contains(release)) report.Verdicts.Single(verdict => verdict.Id == "team").Forecast.ShouldBe(Forecast.Rebuilt);
            shop.Effects.ShouldBeEmpty();
            (await File.ReadAllBytesAsync(Path.Combine(shop.DataFolder, "agentnet.db"))).ShouldBe(stored);
        }
        finally
        {
            await shop.DisposeAsync();
        }
    }

    private static async Task UnpackAsync(string release, NodeFixture node)
    {
        var stored = File.OpenRead(RepositoryRoot.Find($"tests/Compatibility/{release}/store.db.gz"));
        await using var packed = new GZipStream(stored, CompressionMode.Decompress);
        await using var file = File.Create(Path.Combine(node.DataFolder, "agentnet.db"));
        await packed.CopyToAsync(file);
    }

    private async Task ContinueAsync(string name, int turn)
    {
        await _node.SayAsync($"support@{name}", $"Grüße {turn}", $"Answer {turn}");

        var padding = new string('.', name == "long" ? 9000 : 0);
        var expected = Enumerable.Range(1, turn).SelectMany(IEnumerable<string> (earlier) => earlier > 3
            ? [$"user: Grüße {earlier}", $"assistant: Answer {earlier}"]
            : [$"user: Grüße {earlier}{padding}", "assistant: call look_up", "tool: In stock", $"assistant: Answer {earlier}"]);
        _node.Model.LastRequest.ShouldBe(expected.SkipLast(1));
    }

    /// <summary>Has the agents of the sleeping tasks, and records the work that they do now.</summary>
    private sealed class ShopNode : NodeFixture
    {
        public StagedModel Model { get; } = new();

        public ConcurrentQueue<string> Effects { get; } = [];

        /// <summary>Returns the result of a task, or the code of its failure.</summary>
        public async Task<string?> WaitAsync(string id)
        {
            using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(2));
            var tasks = Services.GetRequiredService<TaskClient>();
            var ended = await tasks.WaitAsync(id, limit.Token);
            return ended.Problem?.Code ?? await tasks.ReadAsync<string>(ended.Result);
        }

        public async Task<CheckReport> CheckAsync()
        {
            var builder = CreateBuilder();
            await using var settings = new ServiceCollection().AddSingleton<IConfiguration>(builder.Configuration).BuildServiceProvider();
            return await UpdateCheck.RunAsync(settings, build => build.AddAgentNet(net => AddAgents(net.AddAgent(Model.AsAIAgent(name: "support")))));
        }

        protected override IHost Build()
        {
            var builder = CreateBuilder();
            builder.AddAgentNet(AddAgents);
            return builder.Build();
        }

        private HostApplicationBuilder CreateBuilder() => TestHost.CreateBuilder(DataFolder, ("AgentNet:Service", "shop"), ("AgentNet:Defaults", "0.3"));

        private void AddAgents(AgentNetBuilder net)
        {
            var lookUp = AIFunctionFactory.Create(() => Do("look_up"), "look_up");
            var refund = new ApprovalRequiredAIFunction(AIFunctionFactory.Create(() => Do("refund"), "refund"));
            var triage = Model.AsAIAgent(name: "triage");
            AIAgent[] members =
            [
                Model.AsAIAgent(name: "lawyer", description: "Is new."),
                Model.AsAIAgent(name: "cashier", description: "Refunds.", tools: [lookUp, refund]),
            ];
            net
                .AddAgent("desk", _ => AgentWorkflowBuilder.CreateHandoffBuilderWith(triage).WithHandoffs(triage, members).Build().AsAIAgent())
                .AddAgent(Model.AsAIAgent(name: "guarded", tools: [new ApprovalRequiredAIFunction(lookUp)]))
                .AddAgent("charge", "charge", (string order) => Do($"charge {order}"))
                .AddAgent("checkout", "checkout", (string order, TaskContext task) => task.CallAsync<string>("order", order))
                .AddAgent("order", "order", (string order, TaskContext task) => OrderAsync(order, task));
        }

        private async Task<string> OrderAsync(string order, TaskContext task)
        {
            var reserved = await task.Steps.OnceAsync(
                "reserve", () => Task.FromResult(Do("reserve")), done => Task.FromResult(Do($"release what was {done}")));
            var charged = await task.CallAsync<string>("charge", order);
            var answer = order == "asked" ? (await task.AskPersonAsync("Ship it?")).Text : await task.WaitForAsync<string>("packed", order);
            return answer == "no" ? throw new PermanentTaskException("not-shipped", reserved) : $"{reserved}, {charged}, {answer}";
        }

        private string Do(string effect)
        {
            Effects.Enqueue(effect);
            return $"{effect} now";
        }
    }
}
