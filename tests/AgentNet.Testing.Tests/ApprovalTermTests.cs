using System.Collections.Concurrent;
using System.Text.Json;
using AgentNet.Durable;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Tasks;
using AgentNet.Tasks.People;
using AgentNet.Workflows;
using Microsoft.Agents.AI;
using Microsoft.Agents.AI.Workflows;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

#pragma warning disable MAAI001 // UseToolApproval is experimental.

namespace AgentNet.Testing.Tests;

/// <summary>Approvals that expire or need four eyes, in each way in which a call can wait for one.</summary>
public sealed class ApprovalTermTests
{
    private static readonly TimeSpan Day = TimeSpan.FromDays(1), Minute = TimeSpan.FromMinutes(1);
    private static readonly Addressee Manager = Addressee.Role("manager"), Director = Addressee.Role("director"), Finance = Addressee.Role("finance");

    private readonly ConcurrentQueue<int> _paid = [];

    public static TheoryData<string> Ways => ["approved by", "rule", "team", "tool approval", "call", "stage"];

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task An_approval_that_expires_denies_the_call(string way)
    {
        await using var network = await StartAsync(way, Manager.Within(Day));
        var task = await BeginAsync(network, way);
        await network.AdvanceAsync(Day - Minute);
        var question = (await InboxOf(network).GetAsync()).ShouldHaveSingleItem();
        question.AnswerUntil.ShouldBe(question.AskedAt + Day);

        await network.AdvanceAsync(2 * Minute);

        (await InboxOf(network).GetAsync()).ShouldBeEmpty();
        (await OutcomeAsync(network, task)).ShouldContain("Nobody has approved it in time.");
        _paid.ShouldBeEmpty();
    }

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task An_approval_that_expires_is_passed_on(string way)
    {
        await using var network = await StartAsync(way, Manager.Within(Day, then: Director.Within(2 * Day, then: Finance)));
        var task = await BeginAsync(network, way);

        await network.AdvanceAsync(Day + Minute);
        (await InboxOf(network).GetAsync()).ShouldHaveSingleItem().Addressee.ShouldBe(Director);
        await network.AdvanceAsync(30 * Day);
        using (CurrentPerson.Use("fay", "finance")) await network.AnswerAsync("yes");

        await task.ResultAsync();
        _paid.ShouldBe([500]);
    }

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task With_four_eyes_nobody_approves_their_own_request_or_twice(string way)
    {
        await using var network = await StartAsync(way, Manager, Finance.WithFourEyes());
        var (task, inbox) = (await BeginAsync(network, way), InboxOf(network));

        var first = (await inbox.GetAsync()).ShouldHaveSingleItem();
        first.Schema.ShouldBeNull();
        (await RefusalAsync(() => inbox.AnswerAsync(first.Id, "yes", by: "max"))).ShouldBe("four-eyes");
        using (CurrentPerson.Use("ada", "manager")) (await RefusalAsync(() => inbox.AnswerAsync(first.Id, "yes"))).ShouldBe("unknown-task");
        using (CurrentPerson.Use("max", "manager", "finance")) await network.AnswerAsync("yes", by: "Max M.");

        var second = (await inbox.GetAsync()).ShouldHaveSingleItem();
        using (CurrentPerson.Use("max", "manager", "finance"))
        {
            (await inbox.GetAsync()).ShouldBeEmpty();
            (await RefusalAsync(() => inbox.AnswerAsync(second.Id, "yes", by: "Another"))).ShouldBe("four-eyes");
        }

        _paid.ShouldBeEmpty();
        using (CurrentPerson.Use("fay", "finance")) await network.AnswerAsync("yes");
        await task.ResultAsync();
        _paid.ShouldBe([500]);
    }

    [Theory]
    [InlineData("approved by")]
    [InlineData("call")]
    public async Task A_crash_at_any_point_moves_no_deadline_and_forgets_no_approver(string way)
    {
        var crashes = await TestNetwork.CrashEverywhereAsync(
            net => Add(net, way, [Manager.Within(Day, then: Director).WithFourEyes(), Finance.Within(Day)]),
            async network =>
            {
                _paid.Clear();
                var task = await BeginAsync(network, way);
                await network.AdvanceAsync(Day + (10 * Minute));
                using (CurrentPerson.Use("dan", "director", "finance"))
                {
                    (await network.AnswerAsync("yes")).Addressee.ShouldBe(Director);
                    await network.AdvanceAsync(10 * Minute);
                    (await InboxOf(network).GetAsync()).ShouldBeEmpty();
                }

                using (CurrentPerson.Use("fay", "finance")) await network.AnswerAsync("yes");
                await task.ResultAsync();
                _paid.Distinct().ShouldBe([500]);
            },
            Options());

        crashes.ShouldBeGreaterThan(0);
    }

    [Fact]
    public async Task Without_four_eyes_one_person_may_have_both_roles()
    {
        await using var network = await StartAsync("rule", Manager, Finance);
        var task = await BeginAsync(network, "rule");

        using (CurrentPerson.Use("max", "manager", "finance"))
        {
            await network.AnswerAsync("yes");
            await network.AnswerAsync("yes");
        }

        await task.ResultAsync();
        _paid.ShouldBe([500]);
    }

    [Fact]
    public async Task A_key_can_deny_and_a_node_of_an_earlier_release_cannot_approve()
    {
        await using var network = await StartAsync("rule", Manager.WithFourEyes());
        var task = await BeginAsync(network, "rule");
        var question = await network.Services.GetRequiredService<TaskClient>().GetAsync((await InboxOf(network).GetAsync())[0].Id);

        // That is how such a node checks the answer.
        Should.Throw<AgentNetException>(() => new AnswerForm(question.Request.AnswerSchema).Read("yes"));
        await network.AnswerAsync("no, too much");

        (await OutcomeAsync(network, task)).ShouldContain("Their reason: too much");
    }

    [Fact]
    public async Task An_edit_that_brings_in_four_eyes_needs_two_people()
    {
        await using var network = await TestNetwork.StartAsync(
            net =>
            {
                Add(net, "approved by", [Manager]);
                net.AddCallRule("pay", call => call.Arguments.Get<int>("amount") > 1000 ? CallVerdict.Ask(Finance.WithFourEyes()) : CallVerdict.Allow);
            },
            Options());
        var task = await BeginAsync(network, "approved by");

        // A key may edit, since the model's amount needs no four eyes.
        await network.AnswerAsync(new ApprovalAnswer(true) { Arguments = new { amount = 5000 } });
        using (CurrentPerson.Use("max", "manager", "finance"))
        {
            await network.AnswerAsync("yes");
            (await InboxOf(network).GetAsync()).ShouldBeEmpty();
        }

        using (CurrentPerson.Use("fay", "finance")) await network.AnswerAsync("yes");
        await task.ResultAsync();
        _paid.ShouldBe([5000]);
    }

    [Theory]
    [InlineData(36, true)]
    [InlineData(49, false)]
    public async Task An_approval_in_code_is_passed_on_and_then_denied(int hours, bool isApproved)
    {
        await using var network = await TestNetwork.StartAsync(net => net.AddAgent(
            "desk", "decide", (TaskContext context) => context.ApproveAsync(Manager.Within(Day, then: Manager.Within(Day)), "Pay?", key: "pay")));
        var task = await network.SubmitAsync<bool>("decide");

        await network.AdvanceAsync(TimeSpan.FromHours(hours));
        if (isApproved) await network.AnswerAsync("yes");

        (await task.ResultAsync()).ShouldBe(isApproved);
    }

    [Fact]
    public async Task A_question_refuses_terms_that_it_cannot_keep()
    {
        await using var network = await TestNetwork.StartAsync(net => net
            .AddAgent("desk", "decide", (TaskContext context) => context.ApproveAsync(Manager.WithFourEyes(), "Pay?"))
            .AddAgent("shop", "choose", (TaskContext context) => context.AskPersonAsync(Manager.Within(Day), "Which?")));

        foreach (var (capability, advice) in ((string, string)[])[("decide", "in ApprovedBy"), ("choose", "with atMost")])
        {
            var task = await network.SubmitAsync<JsonElement>(capability, configure: request => request.MaxRetries = 0);
            (await task.GetAsync()).Problem.Message.ShouldContain(advice);
        }
    }

    [Fact]
    public void Terms_that_contradict_themselves_are_refused()
    {
        Should.Throw<ArgumentOutOfRangeException>(() => Manager.Within(TimeSpan.Zero));
        Should.Throw<ArgumentOutOfRangeException>(() => Manager.Within(TimeSpan.MaxValue));
        Should.Throw<InvalidOperationException>(() => Manager.Within(Day).Within(Day));
        Should.Throw<InvalidOperationException>(() => Addressee.Person.WithFourEyes());
        Should.Throw<InvalidOperationException>(() => Manager.WithFourEyes().Within(Day, then: Director.Within(Day, then: Addressee.Person)));
    }

    [Fact]
    public void The_strictest_terms_win()
    {
        Addressee.Reduce([Manager.Within(2 * Day), Manager, Manager.Within(Day)]).ShouldBe([Manager.Within(Day)]);
        Addressee.Reduce([Manager.Within(Day, then: Director), Manager]).ShouldBe([Manager.Within(Day)]);
        Addressee.Reduce([null, Manager.WithFourEyes(), Addressee.Person]).ShouldBe([null, Manager.WithFourEyes()]);
        Addressee.Reduce([Manager.WithFourEyes()], Manager).ShouldBe([Manager.WithFourEyes()]);
        Addressee.Reduce([Manager.Within(Day, then: Addressee.Person), Finance.WithFourEyes()])[0]!.Fallback.ShouldBeNull();
    }

    [Fact]
    public void A_stored_verdict_has_its_approvers_as_earlier_releases_read_them()
    {
        var verdict = new StoredVerdict("key", "pay", "hash", 0) { Approvers = [Manager.Within(Day), null] };

        JsonElement.Parse(verdict.ToEntry().Value).GetProperty("approvers").GetRawText().ShouldBe("""["role:manager",null]""");
        (verdict with { Approvers = [Manager] }).ToEntry().Value.ShouldNotContain("terms");
    }

    private static TestNetworkOptions Options() => new() { Settings = { ["AgentNet:Defaults"] = TestDefaults.Newest } };

    private static InboxClient InboxOf(TestNetwork network) => network.Services.GetRequiredService<InboxClient>();

    private static async Task<string> RefusalAsync(Func<Task> answer) => (await Should.ThrowAsync<AgentNetException>(answer)).Code;

    private static async Task<TestTask<JsonElement>> BeginAsync(TestNetwork network, string way)
    {
        if (way is not ("call" or "stage")) network.Model.CallTool("pay", new { amount = 500 }).Reply("Done.");
        if (way != "stage") return await network.SubmitAsync<JsonElement>("buy", "Buy it.", task => (task.Person, task.MaxRetries) = ("ada", 0));

        var run = WorkflowFile.Parse("name: orders\nstages:\n  - id: pay\n    capability: pay\n    input: 500\n", "orders").ToTask("", []);
        return await network.SubmitAsync<JsonElement>(run.Capability, configure: task => (task.Input, task.Person) = (run.Input, "ada"));
    }

    /// <summary>Returns the failure of the task, or what its model has read.</summary>
    private static async Task<string> OutcomeAsync(TestNetwork network, TestTask<JsonElement> task) =>
        await task.GetAsync() is { State: TaskState.Failed } failed
            ? failed.Problem.Message
            : $"{network.Model.Requests.Last().SelectMany(message => message.Contents).OfType<FunctionResultContent>().Single().Result}";

    private Task<TestNetwork> StartAsync(string way, params Addressee[] approvers) => TestNetwork.StartAsync(net => Add(net, way, approvers), Options());

    private void Add(AgentNetBuilder net, string way, Addressee[] approvers)
    {
        var isAttached = way is "approved by" or "team" or "tool approval";
        foreach (var approver in approvers.Skip(isAttached ? 1 : 0)) net.AddCallRule("pay", _ => CallVerdict.Ask(approver));
        if (way is "call" or "stage")
        {
            net.AddAgent("bank", "pay", (int amount) => Pay(amount));
            net.AddAgent("buy", "buy", (string wish, TaskContext context) => context.CallAsync<string>("pay", 500));
            return;
        }

        net.Services.AddScriptedModel();
        net.AddAgent("buy", services =>
        {
            var pay = AIFunctionFactory.Create(Pay, "pay");
            if (isAttached) pay = pay.ApprovedBy(approvers[0], editable: "amount");
            var buyer = services.GetRequiredService<IChatClient>()
                .AsAIAgent(new ChatClientAgentOptions { Id = "buyer", Name = "buyer", ChatOptions = new() { Tools = [pay] } });
            return way switch
            {
                "team" => AgentWorkflowBuilder.BuildSequential(buyer).AsAIAgent(name: "team"),
                "tool approval" => buyer.AsBuilder().UseToolApproval().Build(),
                _ => buyer,
            };
        });
    }

    private string Pay(int amount)
    {
        _paid.Enqueue(amount);
        return "Paid.";
    }
}
