using System.Text.Json;
using System.Text.Json.Nodes;
using AgentNet.Retries;
using Microsoft.Agents.AI;
using Microsoft.Agents.AI.Workflows;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Testing.Tests.Workflows;

public sealed class TeamConversationTests
{
    private readonly ScriptedModel _desk = new();
    private readonly ScriptedModel _cashier = new();
    private int _refunds;

    [Fact]
    public async Task A_team_whose_members_have_new_ids_continues_with_the_same_member()
    {
        await using var network = await TestNetwork.StartAsync(net => net.AddAgent("team", _ => Handoff()));
        _desk.CallTool("handoff_to_1");
        _cashier.Reply("Which order?").Reply("Found.");

        await AskAsync(network, "Refund it.");

        (await AskAsync(network, "17")).ShouldBe("Found.");
        _cashier.Requests[^1].Select(message => message.Text).ShouldContain("Which order?");
    }

    [Fact]
    public async Task An_exchange_that_is_overtaken_continues_where_it_began_and_reaches_the_next_one()
    {
        await using var network = await TestNetwork.StartAsync(net => net.AddAgent(Handoff()));
        _desk.CallTool("handoff_to_1").Reply("At nine.").Reply("At six.").Reply("Bye.").Reply("Bye again.");
        _cashier.Reply("Which order?").CallTool("refund").CallTool("handoff_to_1").Reply("Refunded.");
        await AskAsync(network, "Refund it.");

        var refund = await network.SubmitAsync<string>("team", "17", task => task.Agent = "team@ada");
        (await AskAsync(network, "When do you open?")).ShouldBe("At nine.");
        (await AskAsync(network, "And close?")).ShouldBe("At six.");
        _desk.Requests[^1].Where(message => message.Text.Contains("still open")).ShouldHaveSingleItem().Text.ShouldContain("Call: refund");
        await network.AnswerAsync("yes");

        (await refund.ResultAsync()).ShouldBe("Refunded.");
        _refunds.ShouldBe(1);
        (await AskAsync(network, "Thanks.")).ShouldBe("Bye.");
        await AskAsync(network, "Bye.");
        _desk.Requests[^1].Select(message => message.Text).Where(text => text is "At nine." or "17" or "Refunded.").ShouldBe(["At nine.", "17", "Refunded."]);
        _desk.Requests[^1].Single(message => message.Text.Contains("has ended")).Text.ShouldContain("Call: refund {}\nResult: \"True\"");
    }

    [Fact]
    public async Task A_session_keeps_one_checkpoint()
    {
        JsonNode? session = null;
        await using var network = await TestNetwork.StartAsync(net => net.AddAgent(new Spy(Handoff(), json => session = JsonNode.Parse(json))));
        _desk.Reply("One.").Reply("Two.").Reply("Three.");

        foreach (var message in "abc") await AskAsync(network, $"{message}");

        session!["checkpointManager"]!["store"]![0]!["cache"]!.AsObject().Count.ShouldBe(1);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_executors_of_a_hosted_team_run_once(bool isNested)
    {
        Flows flows = null!;
        var crashes = await TestNetwork.CrashEverywhereAsync(
            net =>
            {
                flows = new Flows();
                var ship = isNested ? Flows.Chain(flows.Work("ship")).BindAsExecutor("inner") : flows.Work("ship");
                net.AddAgent(Flows.Chain(new Reader(), flows.Work("charge"), ship).AsAIAgent(name: "team"));
            },
            async network =>
            {
                await AskAsync(network, "a");
                (await AskAsync(network, "b")).ShouldBe("charge(b)\n\nship(charge(b))");
                flows.Done.ShouldBe(["charge(a)", "ship(charge(a))", "charge(b)", "ship(charge(b))"]);
            });

        crashes.ShouldBe(10);
    }

    [Fact]
    public async Task A_hosted_team_repeats_only_the_executor_that_has_failed()
    {
        var failures = 0;
        var flows = new Flows { Before = work => work[0] == 's' && failures++ == 0 ? throw new IOException("Busy.") : Task.CompletedTask };
        var team = Flows.Chain(new Reader(), flows.Work("charge"), flows.Work("ship")).AsAIAgent(name: "team");
        await using var network = await TestNetwork.StartAsync(net => net.AddAgent(team));

        (await AskAsync(network, "a")).ShouldBe("charge(a)\n\nship(charge(a))");
        flows.Done.Count.ShouldBe(2);
    }

    [Fact]
    public async Task The_crash_test_stops_before_each_request_and_function_of_parallel_members()
    {
        var crashes = await TestNetwork.CrashEverywhereAsync(
            net => net.AddAgent(AgentWorkflowBuilder.BuildConcurrent([Member("left"), Member("right")]).AsAIAgent(name: "team")),
            async network =>
            {
                _refunds = 0;
                (await AskAsync(network, "Go.")).Split("\n\n").ShouldBe(["left", "right"], ignoreOrder: true);
                _refunds.ShouldBe(2);
            });

        crashes.ShouldBe(7);

        AIAgent Member(string name) => new ScriptedModel().CallTool("refund").Reply(name).AsAIAgent(name: name, tools: [Refund()]);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_crash_test_finds_a_request_that_is_made_twice(bool isDurable)
    {
        var error = await Record.ExceptionAsync(() => TestNetwork.CrashEverywhereAsync(
            net =>
            {
                IChatClient script = new ScriptedModel().Reply("a").Reply("b");
                var model = isDurable ? script.AsDurable() : script;
                net.AddAgent("runner", "run", async (TaskContext _) => $"{await model.GetResponseAsync("Pick.")}{await model.GetResponseAsync("Pick.")}");
            },
            async network => (await network.RunAsync<string>()).ShouldBe("ab")));

        if (isDurable) error.ShouldBeNull();
        else error!.Message.ShouldContain("request-repeated");
    }

    private static async Task<string> AskAsync(TestNetwork network, string message) =>
        await (await network.SubmitAsync<string>("team", message, task => task.Agent = "team@ada")).ResultAsync();

    private AIFunction Refund() => AIFunctionFactory.Create(() => Interlocked.Increment(ref _refunds) > 0, "refund");

    private AIAgent Handoff()
    {
        var desk = _desk.AsAIAgent(name: "desk", description: "Greets.");
        var cashier = _cashier.AsAIAgent(name: "cashier", description: "Refunds.", tools: [new ApprovalRequiredAIFunction(Refund())]);
        var team = AgentWorkflowBuilder.CreateHandoffBuilderWith(desk).WithHandoff(desk, cashier).WithHandoff(cashier, desk).EnableReturnToPrevious();
        return team.Build().AsAIAgent(name: "team");
    }

    private sealed class Reader() : ChatProtocolExecutor("read", new ChatProtocolExecutorOptions { AutoSendTurnToken = false })
    {
        protected override ProtocolBuilder ConfigureProtocol(ProtocolBuilder protocolBuilder) => base.ConfigureProtocol(protocolBuilder).SendsMessage<string>();

        protected override ValueTask TakeTurnAsync(
            List<ChatMessage> messages, IWorkflowContext context, bool? emitEvents, CancellationToken cancellationToken = default) =>
            context.SendMessageAsync(messages[^1].Text, cancellationToken);
    }

    private sealed class Spy(AIAgent team, Action<string> sees) : DelegatingAIAgent(team)
    {
        protected override ValueTask<AgentSession> DeserializeSessionCoreAsync(
            JsonElement serializedState, JsonSerializerOptions? jsonSerializerOptions = null, CancellationToken cancellationToken = default)
        {
            sees(serializedState.GetRawText());
            return base.DeserializeSessionCoreAsync(serializedState, jsonSerializerOptions, cancellationToken);
        }
    }
}
