using AgentNet.People;
using AgentNet.Retries;
using Microsoft.Agents.AI;
using Microsoft.Agents.AI.Workflows;
using Microsoft.Extensions.AI;

namespace AgentNet.Testing.Tests.Updates;

/// <summary>A team inside a function or a method is replayed. The update swaps its members, so its stored handoff leads to the other one.</summary>
public sealed class InnerTeamUpdateTests
{
    private readonly ScriptedModel _outer = new();
    private readonly ScriptedModel _triage = new();
    private readonly ScriptedModel _cashier = new();
    private readonly ScriptedModel _lawyer = new();
    private readonly List<string> _done = [];
    private bool _isSwapped;

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(false, false)]
    public async Task A_call_that_another_member_repeats_is_held_until_an_operator_decides(bool isInMethod, bool reuses)
    {
        await using var network = await StartAsync(isInMethod);
        _lawyer.CallTool("book").Reply("Booked.");

        var answer = await UpdateAndAnswerAsync(network, "yes");

        (await answer.GetAsync()).Problem.Message.ShouldContain("has called 'book' before");
        _done.ShouldBe(["book"]);

        var decision = new RetryOptions { Reuse = reuses, Again = !reuses, Confirm = true };
        await network.Services.GetRequiredService<RetryClient>().RetryAsync(answer.Id, decision);

        await answer.ResultAsync();
        _done.ShouldBe(reuses ? ["book"] : ["book", "book"]);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_approved_call_to_which_no_member_gets_holds_its_task(bool isInMethod)
    {
        await using var network = await StartAsync(isInMethod);
        _lawyer.Reply("I cannot help.");

        var answer = await UpdateAndAnswerAsync(network, "yes");

        (await answer.GetAsync()).Problem.Message.ShouldContain("no agent gets to it");

        _isSwapped = false;
        _cashier.Reply("Refunded.");
        await network.Services.GetRequiredService<RetryClient>().RetryAsync(answer.Id);

        await answer.ResultAsync();
        _done.ShouldBe(["book", "refund"]);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_denied_call_to_which_no_member_gets_holds_nothing(bool isInMethod)
    {
        await using var network = await StartAsync(isInMethod);
        _lawyer.Reply("I cannot help.");

        await (await UpdateAndAnswerAsync(network, "no")).ResultAsync();

        _done.ShouldBe(["book"]);
    }

    private Task<TestNetwork> StartAsync(bool isInMethod) => TestNetwork.StartAsync(
        net =>
        {
            if (isInMethod) net.AddAgent("desk", "desk", async (string text, TaskContext _) => (await CreateTeam().RunAsync(text)).Text);
            else net.AddAgent("desk", _ => _outer.AsAIAgent(tools: [CreateTeam().AsAIFunction(new() { Name = "team" })]));
        },
        new TestNetworkOptions { Settings = { ["AgentNet:Defaults"] = TestDefaults.Newest } });

    private async Task<TestTask<string>> UpdateAndAnswerAsync(TestNetwork network, string decision)
    {
        _outer.CallTool("team", new { query = "Refund it." }).Reply("Done.");
        _triage.CallTool("handoff_to_1");
        _cashier.CallTool("book").CallTool("refund");
        var answer = await network.SubmitAsync<string>("desk", "Refund it.");

        _isSwapped = true;
        await network.AnswerAsync(decision);
        return answer;
    }

    private AIAgent CreateTeam()
    {
        var triage = Create(_triage, "triage");
        var cashier = Create(_cashier, "cashier", Tool("book"), Tool("refund").ApprovedBy(Addressee.Role("manager")));
        var lawyer = Create(_lawyer, "lawyer", Tool("book"));
        AIAgent[] specialists = _isSwapped ? [lawyer, cashier] : [cashier, lawyer];
        return AgentWorkflowBuilder.CreateHandoffBuilderWith(triage).WithHandoffs(triage, specialists).Build().AsAIAgent();

        static AIAgent Create(IChatClient model, string name, params AITool[] tools) =>
            model.AsDurable().AsAIAgent(name: name, description: $"Is the {name}.", tools: tools);
    }

    private AIFunction Tool(string name) => AIFunctionFactory.Create(() => _done.Add(name), name);
}
