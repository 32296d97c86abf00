using System.Text.Json;
using AgentNet.AI.Exchanges;
using AgentNet.Messaging;
using Microsoft.Agents.AI;
using Microsoft.Agents.AI.Workflows;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Testing.Tests;

/// <summary>Calls that reach their function in an unusual way, or in an unusual form.</summary>
public sealed class UnusualCallTests
{
    private readonly List<int> _refunds = [];

    private AIFunction Refund => AIFunctionFactory.Create((int amount) => _refunds.Add(amount), "refund");

    [Fact]
    public async Task A_rule_is_not_misled_by_an_argument_that_the_function_ignores()
    {
        var refund = AIFunctionFactory.Create((int amount = 5000) => _refunds.Add(amount), "refund");
        var model = new ScriptedModel().CallTool("refund", JsonElement.Parse("""{ "Amount": 5 }""")).Reply("No.");
        await using var network = await StartAsync(net => net.AddAgent(model.AsAIAgent(name: "run", tools: [refund])));

        (await (await network.SubmitAsync<string>("run", "Refund.")).ResultAsync()).ShouldBe("No.");

        _refunds.ShouldBeEmpty();
    }

    [Theory]
    [InlineData(5)]
    [InlineData(5000)]
    public async Task A_rule_judges_the_calls_of_a_loop_that_a_method_adds(int amount)
    {
        await using var network = await StartAsync(net => net.AddAgent("runner", "run", async (TaskContext context) =>
        {
            var loop = context.Services.GetRequiredService<IChatClient>().AsBuilder().UseFunctionInvocation().Build();
            return (await loop.GetResponseAsync("Refund.", new ChatOptions { Tools = [Refund] })).Text;
        }));
        network.Model.CallTool("refund", new { amount }).Reply("Done.");

        if (amount == 5) (await network.RunAsync<string>()).ShouldBe("Done.");
        else (await Should.ThrowAsync<TestNetworkException>(network.RunAsync<string>)).Problem!.Code.ShouldBe("not-allowed");

        _refunds.ShouldBe(amount == 5 ? [5] : []);
    }

    [Fact]
    public async Task A_rule_judges_the_agent_in_the_handler_of_a_durable_message()
    {
        await using var network = await StartAsync(net =>
        {
            net.Services.AddSingleton(Refund);
            net.AddAgent<Mailbox>();
        });
        network.Model.CallTool("refund", new { amount = 5000 }).CallTool("refund", new { amount = 5 }).Reply("Done.");

        await network.Services.GetRequiredService<MessageClient>().SendDurableAsync("mailbox", "read", "Refund.", sender: "shop");
        await network.AdvanceAsync(TimeSpan.FromMinutes(1));

        _refunds.ShouldBe([5]);
    }

    [Fact]
    public async Task A_call_beside_a_handoff_runs_and_the_model_hands_off_afterwards()
    {
        FunctionCallContent[] both = [new("1", "handoff_to_1"), new("2", "refund", new Dictionary<string, object?> { ["amount"] = 5 })];
        var model = new ScriptedModel().CallTool("handoff_to_1").Reply("This is billing.");
        var eager = model.AsBuilder().Use(
            async (messages, options, inner, stop) => _refunds is [] && model.Requests is []
                ? new ChatResponse(new ChatMessage(ChatRole.Assistant, [.. both]))
                : await inner.GetResponseAsync(messages, options, stop),
            null).Build();
        var triage = eager.AsAIAgent(name: "triage", tools: [Refund]);
        var team = AgentWorkflowBuilder.CreateHandoffBuilderWith(triage).WithHandoff(triage, model.AsAIAgent(name: "billing"), "Bills.");
        await using var network = await StartAsync(net => net.AddAgent("run", _ => team.Build().AsAIAgent()));

        (await (await network.SubmitAsync<string>("run", "Refund.")).ResultAsync()).ShouldBe("This is billing.");

        _refunds.ShouldBe([5]);
    }

    [Theory]
    [InlineData("""{ "to": { "zip": 1, "city": "Köln" }, "amount": 50.0 }""", true)]
    [InlineData("""{ "amount": 5e1, "to": { "city": "K\u00f6ln", "zip": 1 } }""", true)]
    [InlineData("""{ "amount": 50.01, "to": { "city": "Köln", "zip": 1 } }""", false)]
    [InlineData("""{ "amount": "50", "to": { "city": "Köln", "zip": 1 } }""", false)]
    public void A_replaced_call_is_recognized_however_its_arguments_are_written(string arguments, bool isSame)
    {
        Dictionary<string, string> results = [];
        ReplacedCalls.Add(results, CallOf("""{ "amount": 50, "to": { "city": "Köln", "zip": 1 } }"""), "Paid.", file: null);

        (new ReplacedCalls(results).Recall(CallOf(arguments), "run", 0, _ => true) is not null).ShouldBe(isSame);

        static FunctionCallContent CallOf(string json) => new("1", "pay", JsonSerializer.Deserialize<Dictionary<string, object?>>(json));
    }

    private static Task<TestNetwork> StartAsync(Action<AgentNetBuilder> configure) => TestNetwork.StartAsync(
        net =>
        {
            net.Services.AddScriptedModel();
            configure(net.AddCallRule("refund", Limit).MarkToolsOptional("refund"));
        },
        new TestNetworkOptions { Settings = { ["AgentNet:Defaults"] = TestDefaults.Newest } });

    private static CallVerdict Limit(PendingCall call) =>
        call.Arguments.Get<int>("amount") > 100 ? CallVerdict.Refuse("That is too much.") : CallVerdict.Allow;

    [Agent("mailbox")]
    private sealed class Mailbox(IChatClient model, AIFunction refund)
    {
        [AgentNet.MessageHandler("read")]
        public async Task ReadAsync(string mail) => await model.AsAIAgent(tools: [refund]).RunAsync(mail);
    }
}
