using System.Collections.Concurrent;
using System.Text.Json;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Tenants;
using Microsoft.Agents.AI;
using Microsoft.Agents.AI.Workflows;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Testing.Tests;

/// <summary>The demands of an approval, the rules after its last yes, and the decisions that remain.</summary>
public sealed class ApprovalRecordTests
{
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);
    private static readonly Addressee Manager = Addressee.Role("manager"), Finance = Addressee.Role("finance");

    private readonly ConcurrentQueue<string> _paid = [];
    private Func<AIFunction> _tool;
    private Func<PendingCall, CallVerdict> _rule = _ => CallVerdict.Allow;
    private bool _isBroken;

    public ApprovalRecordTests() => _tool = () => Pay().ApprovedBy(Manager, editable: "amount");

    public static TheoryData<string> Ways => ["agent", "team", "keyed member", "call"];

    [Theory]
    [InlineData(TestDefaults.Oldest)]
    [InlineData(TestDefaults.Newest)]
    public async Task Each_layer_of_ApprovedBy_is_asked(string defaults)
    {
        _tool = () => Pay().ApprovedBy(Manager).ApprovedBy(Finance.WithFourEyes());
        await using var network = await StartAsync("agent", defaults);
        var task = await BeginAsync(network);
        (await InboxOf(network).GetAsync()).Single().Call!.Approvers.ShouldBe(["role:manager", "role:finance"], ignoreOrder: true);

        await ApproveAsync(network, "max");
        _paid.ShouldBeEmpty();
        await ApproveAsync(network, "fay");

        await task.ResultAsync();
        _paid.ShouldBe(["500 JPY"]);
    }

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task A_quorum_needs_that_many_different_people(string way)
    {
        (_tool, _rule) = (Pay, _ => CallVerdict.Ask(Manager.WithQuorum(3)));
        await using var network = await StartAsync(way);
        var task = await BeginAsync(network, way);

        foreach (var manager in (string[])["max", "mia", "mo"])
        {
            _paid.ShouldBeEmpty();
            await ApproveAsync(network, manager);
            using (CurrentPerson.Use(manager, "manager")) (await InboxOf(network).GetAsync()).ShouldBeEmpty();
        }

        await task.ResultAsync();
        _paid.ShouldBe(["500 JPY"]);
    }

    [Fact]
    public async Task A_rule_with_four_eyes_needs_another_manager_than_the_tool()
    {
        _rule = _ => CallVerdict.Ask(Manager.WithFourEyes());
        await using var network = await StartAsync("agent");
        var task = await BeginAsync(network);

        await ApproveAsync(network, "max");
        _paid.ShouldBeEmpty();
        await ApproveAsync(network, "mia");

        await task.ResultAsync();
        _paid.ShouldBe(["500 JPY"]);
    }

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task A_rule_that_refuses_after_the_wait_stops_an_approved_call(string way)
    {
        (_tool, _rule) = (Pay, _ => CallVerdict.Ask(Manager));
        await using var network = await StartAsync(way);
        var task = await BeginAsync(network, way);
        await network.AdvanceAsync(Day);

        _rule = _ => CallVerdict.Refuse("The account is frozen.");
        await ApproveAsync(network, "max");

        var ended = await task.GetAsync();
        (ended.Problem?.Message ?? $"{network.Model.Requests[^1][^1].Contents.OfType<FunctionResultContent>().Single().Result}").ShouldContain("is frozen");
        _paid.ShouldBeEmpty();
    }

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task A_rule_that_asks_for_more_after_the_wait_gets_it(string way)
    {
        (_tool, _rule) = (Pay, _ => CallVerdict.Ask(Manager));
        await using var network = await StartAsync(way);
        var task = await BeginAsync(network, way);

        _rule = _ => CallVerdict.Ask(Finance);
        await ApproveAsync(network, "max");
        await network.AdvanceAsync(Day);
        _paid.ShouldBeEmpty();
        (await ApproveAsync(network, "fay")).Addressee.ShouldBe(Finance);

        await task.ResultAsync();
        _paid.ShouldBe(["500 JPY"]);
    }

    [Theory]
    [InlineData("agent")]
    [InlineData("call")]
    public async Task A_crash_at_any_point_of_a_quorum_asks_nobody_twice(string way)
    {
        (_tool, _rule) = (Pay, _ => CallVerdict.Ask(Manager.WithQuorum(2)));

        var crashes = await TestNetwork.CrashEverywhereAsync(
            net => Add(net, way),
            async network =>
            {
                var task = await BeginAsync(network, way);
                await ApproveAsync(network, "max");
                await ApproveAsync(network, "mia");
                await task.ResultAsync();
                (await ListAsync(network)).Select(decision => decision.By).ShouldBe(["mia", "max"]);
            },
            Options(TestDefaults.Newest));

        crashes.ShouldBePositive();
    }

    [Theory]
    [InlineData("agent")]
    [InlineData("keyed member")]
    public async Task The_second_approver_sees_the_edit_of_the_first_and_all_defaults(string way)
    {
        _rule = _ => CallVerdict.Ask(Finance);
        await using var network = await StartAsync(way);
        await BeginAsync(network);

        using (CurrentPerson.Use("max", "manager")) await network.AnswerAsync(new ApprovalAnswer(true) { Arguments = new { amount = 90_000 } });
        var second = await ApproveAsync(network, "fay");

        JsonSerializer.Serialize(second.Call!.Arguments).ShouldBe("""{"amount":90000,"currency":"JPY"}""");
        _paid.ShouldBe(["90000 JPY"]);
        (await ListAsync(network)).Select(decision => decision.Edited).ShouldBe([null, ["amount"]]);
    }

    [Theory]
    [InlineData(TestDefaults.Oldest)]
    [InlineData(TestDefaults.Newest)]
    public async Task A_call_keeps_the_default_that_its_approver_has_read(string defaults)
    {
        await using var network = await StartAsync("agent", defaults);
        await BeginAsync(network);
        await network.AdvanceAsync(Day);

        _tool = () => AIFunctionFactory.Create((int amount, string currency = "EUR") => _paid.Enqueue($"{amount} {currency}"), "pay").ApprovedBy(Manager);
        await ApproveAsync(network, "max");

        _paid.ShouldBe(["500 JPY"]);
    }

    [Fact]
    public async Task An_edited_record_keeps_its_defaults_and_takes_no_unknown_field()
    {
        _tool = () => AIFunctionFactory.Create((Yen payout) => _paid.Enqueue($"{payout}"), "pay").ApprovedBy(Manager, editable: "payout").ApprovedBy(Finance);
        await using var network = await StartAsync("agent");
        network.Model.CallTool("pay", new { payout = new { amount = 500 } }).Reply("Done.");
        await network.SubmitAsync<string>("buy", "Buy it.");
        var question = (await InboxOf(network).GetAsync()).Single();
        $"{question.Edit!.Arguments}".ShouldContain("JPY");

        var misspelt = new ApprovalAnswer(true) { Arguments = new { payout = new { amount = 7, curency = "CHF" } } };
        (await Should.ThrowAsync<AgentNetException>(() => network.AnswerAsync(misspelt))).Code.ShouldBe("edit-not-allowed");
        await network.AnswerAsync(new ApprovalAnswer(true) { Arguments = new { payout = new { amount = 7 } } });
        await network.AdvanceAsync(Day);
        _tool = () => AIFunctionFactory.Create((Euros payout) => _paid.Enqueue($"{payout.Amount} {payout.Currency}"), "pay")
            .ApprovedBy(Manager, editable: "payout").ApprovedBy(Finance);

        $"{(await ApproveAsync(network, "fay")).Call!.Arguments}".ShouldContain("JPY");
        _paid.ShouldBe(["7 JPY"]);
    }

    [Fact]
    public async Task An_escalation_that_an_update_removes_still_counts()
    {
        _tool = () => Pay().ApprovedBy(Manager.Within(Day, then: Finance));
        await using var network = await StartAsync("agent");
        await BeginAsync(network);
        await network.AdvanceAsync(2 * Day);

        _tool = () => Pay().ApprovedBy(Manager.Within(Day));
        await ApproveAsync(network, "fay");

        _paid.ShouldBe(["500 JPY"]);
        (await ListAsync(network)).Select(decision => decision.Outcome).ShouldBe([DecisionOutcome.Approved, DecisionOutcome.Expired]);
    }

    [Fact]
    public async Task A_turn_that_a_broken_build_cannot_run_goes_on_after_the_rollback()
    {
        await using var network = await StartAsync("agent");
        var task = await BeginAsync(network);
        await network.AdvanceAsync(Day);

        _isBroken = true;
        await ApproveAsync(network, "max");
        await network.AdvanceAsync(Day);
        (await task.GetAsync()).Problem.Message.ShouldContain("cannot be created");
        _isBroken = false;
        await network.AdvanceAsync(TimeSpan.FromHours(2));

        await task.ResultAsync();
        _paid.ShouldBe(["500 JPY"]);
    }

    [Fact]
    public async Task A_decision_is_listed_for_its_role_and_tenant()
    {
        await using var network = await StartAsync("agent");
        using var tenant = Tenant.Use("acme");
        await BeginAsync(network);
        using (CurrentPerson.Use("max", "manager")) await network.AnswerAsync("no, too much");

        var decision = (await ListAsync(network)).ShouldHaveSingleItem();
        (decision.Outcome, decision.By, decision.Addressee, decision.Tool, decision.Person, decision.Reason)
            .ShouldBe((DecisionOutcome.Denied, "max", Manager, "pay", "ada", "too much"));
        using (CurrentPerson.Use("mia", "manager")) (await ListAsync(network)).ShouldHaveSingleItem();
        using (CurrentPerson.Use("fay", "finance")) (await ListAsync(network)).ShouldBeEmpty();
        using (CurrentPerson.Use("ada", "manager")) (await ListAsync(network)).ShouldBeEmpty();
        using (Tenant.Use("globex")) (await ListAsync(network)).ShouldBeEmpty();
    }

    private static TestNetworkOptions Options(string defaults) => new() { Settings = { ["AgentNet:Defaults"] = defaults } };

    private static InboxClient InboxOf(TestNetwork network) => network.Services.GetRequiredService<InboxClient>();

    private static async Task<IReadOnlyList<Decision>> ListAsync(TestNetwork network)
    {
        await network.AdvanceAsync(TimeSpan.FromSeconds(5));
        return await InboxOf(network).ListDecisionsAsync();
    }

    private static async Task<OpenQuestion> ApproveAsync(TestNetwork network, string approver)
    {
        using var person = CurrentPerson.Use(approver, "manager", "finance");
        await network.AdvanceAsync(TimeSpan.FromMinutes(10));
        var question = await network.AnswerAsync("yes");
        await network.AdvanceAsync(TimeSpan.FromMinutes(10));
        return question;
    }

    private static async Task<TestTask<JsonElement>> BeginAsync(TestNetwork network, string way = "agent")
    {
        if (way != "call") network.Model.CallTool("pay", new { amount = 500 }).Reply("Done.");
        return await network.SubmitAsync<JsonElement>("buy", "Buy it.", task => (task.Person, task.MaxRetries) = ("ada", 0));
    }

    private AIFunction Pay() => AIFunctionFactory.Create((int amount, string currency = "JPY") => _paid.Enqueue($"{amount} {currency}"), "pay");

    private Task<TestNetwork> StartAsync(string way, string defaults = TestDefaults.Newest) => TestNetwork.StartAsync(net => Add(net, way), Options(defaults));

    private void Add(AgentNetBuilder net, string way)
    {
        net.AddCallRule("pay", call => _rule(call));
        if (way == "call")
        {
            net.AddAgent("bank", "pay", (int amount) => _paid.Enqueue($"{amount} JPY"));
            net.AddAgent("buy", "buy", (string wish, TaskContext context) => context.CallAsync<object>("pay", 500));
            return;
        }

        net.Services.AddScriptedModel();
        if (way == "keyed member") net.AddAgent("buyer", CreateBuyer);
        net.AddAgent("buy", services => way switch
        {
            "team" => AgentWorkflowBuilder.BuildSequential(CreateBuyer(services)).AsAIAgent(),
            "keyed member" => AgentWorkflowBuilder.BuildSequential(services.GetRequiredKeyedService<AIAgent>("buyer")).AsAIAgent(),
            _ => CreateBuyer(services),
        });

        AIAgent CreateBuyer(IServiceProvider services) => _isBroken
            ? throw new InvalidOperationException("The setting is missing.")
            : services.GetRequiredService<IChatClient>().AsAIAgent(name: "buyer", tools: [_tool()]);
    }

    private sealed record Yen(int Amount, string Currency = "JPY");

    private sealed record Euros(int Amount, string Currency = "EUR");
}
