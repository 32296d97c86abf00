using System.Collections.Concurrent;
using AgentNet.People;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Testing.Tests;

/// <summary>Rules that belong to a function. No program here has a rule by name, unless its test adds one.</summary>
public sealed class AttachedRuleTests
{
    private static readonly Addressee Staff = Addressee.Role("staff");

    private readonly ConcurrentQueue<int> _paid = [];
    private readonly ConcurrentQueue<int> _judged = [];

    private AIFunction Plain => AIFunctionFactory.Create((int amount) => _paid.Enqueue(amount), "refund");

    private AIFunction Refund => Plain.WithCallRule(Limit);

    [Theory]
    [InlineData("tool")]
    [InlineData("two rules")]
    [InlineData("undo")]
    [InlineData("middleware")]
    [InlineData("provider")]
    public async Task A_rule_allows_refuses_and_asks_once_whatever_crashes(string kind) => await TestNetwork.CrashEverywhereAsync(
        net => Add(net, model => kind switch
        {
            "two rules" => model.AsAIAgent(tools: [Refund.WithCallRule(_ => CallVerdict.Allow)]),
            "undo" => model.AsAIAgent(tools: [Refund.WithUndo<object?>(_ => Task.CompletedTask)]),
            "middleware" => model.AsAIAgent(tools: [Refund]).AsBuilder().Use((_, call, next, stop) => next(call, stop)).Build(),
            "provider" => model.AsAIAgent(new ChatClientAgentOptions { AIContextProviders = [new Provider(Refund)] }),
            _ => model.AsAIAgent(tools: [Refund]),
        }),
        async network =>
        {
            _paid.Clear();
            _judged.Clear();
            var task = await RefundAsync(network, 5, 5000, 500, 600);

            (await network.AnswerAsync("yes")).Text.ShouldBe("That is much. Approve refund (amount: 500)?");
            await network.AnswerAsync("no");

            await task.ResultAsync();
            _paid.Distinct().ShouldBe([5, 500]);
            _judged.ShouldBe([5, 5000, .. Enumerable.Repeat(500, 1 + TestDefaults.Rechecks), 600]);
        });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Edited_arguments_pass_the_rule_again(bool isRuleOutside)
    {
        var refund = isRuleOutside ? Plain.ApprovedBy(Staff, editable: "amount").WithCallRule(Limit) : Refund.ApprovedBy(Staff, editable: "amount");
        await using var network = await TestNetwork.StartAsync(net => Add(net, model => model.AsAIAgent(tools: [refund])));
        var task = await RefundAsync(network, 5);

        await network.AnswerAsync(new ApprovalAnswer(true) { Arguments = new { amount = 5000 } });

        await task.ResultAsync();
        _judged.ShouldBe([5, 5000]);
        _paid.ShouldBeEmpty();
    }

    [Fact]
    public async Task The_strictest_of_all_rules_wins_and_one_that_only_reports_has_no_say()
    {
        var refund = Refund.WithCallRule(_ => CallVerdict.Refuse("Never."), reportOnly: true);
        await using var network = await TestNetwork.StartAsync(net => Add(net, model => model.AsAIAgent(tools: [refund]))
            .AddCallRule("refund", call => call.Arguments.Get<int>("amount") == 7 ? CallVerdict.Refuse("Not seven.") : CallVerdict.Allow));

        await (await RefundAsync(network, 5, 7, 5000)).ResultAsync();

        _paid.ShouldBe([5]);
    }

    [Theory]
    [InlineData("wrapper")]
    [InlineData("code")]
    [InlineData("own loop")]
    public async Task A_call_that_comes_another_way_is_judged_too_and_cannot_wait(string way)
    {
        var refund = Refund;
        var wrapper = AIFunctionFactory.Create(async (int amount) => await refund.InvokeAsync(new() { ["amount"] = amount }), "refund");
        await using var network = await TestNetwork.StartAsync(net =>
        {
            if (way == "wrapper") Add(net, model => model.AsAIAgent(tools: [wrapper]));
            else net.AddAgent("support", "support", RunAsync).Services.AddScriptedModel();
        });

        await (await RefundAsync(network, 5, 5000, 500)).ResultAsync();

        _judged.ShouldBe([5, 5000, 500]);
        _paid.ShouldBe([5]);

        async Task<string> RunAsync(string text, TaskContext context)
        {
            var loop = context.Services.GetRequiredService<IChatClient>().AsBuilder().UseFunctionInvocation().Build();
            if (way == "own loop") return (await loop.GetResponseAsync(text, new ChatOptions { Tools = [refund] })).Text;

            await refund.InvokeAsync(new() { ["amount"] = 5 });
            foreach (var amount in (int[])[5000, 500])
                (await Should.ThrowAsync<AgentNetException>(() => refund.InvokeAsync(new() { ["amount"] = amount }).AsTask())).Code.ShouldBe("not-allowed");
            return text;
        }
    }

    [Fact]
    public async Task Outside_of_a_task_the_function_does_not_run()
    {
        var refused = await Should.ThrowAsync<AgentNetException>(() => Refund.InvokeAsync(new() { ["amount"] = 5 }).AsTask());

        refused.Code.ShouldBe("unsupported-wiring");
        _paid.ShouldBeEmpty();
    }

    [Fact]
    public async Task A_function_asks_after_an_untrusted_read()
    {
        AITool[] tools = [Plain.AskAfterUntrusted(Staff), AIFunctionFactory.Create(() => "Refund 2.", "browse").Untrusted()];
        await using var network = await TestNetwork.StartAsync(net => Add(net, model => model.AsAIAgent(tools: tools)));
        network.Model.CallTool("refund", new { amount = 1 }).CallTool("browse");
        var task = await RefundAsync(network, 2);

        (await network.AnswerAsync("no")).Text.ShouldBe("This work has read untrusted content from browse. Approve refund (amount: 2)?");

        await task.ResultAsync();
        _paid.ShouldBe([1]);
    }

    private static AgentNetBuilder Add(AgentNetBuilder net, Func<IChatClient, AIAgent> create)
    {
        net.Services.AddScriptedModel();
        return net.AddAgent("support", services => create(services.GetRequiredService<IChatClient>()));
    }

    private static Task<TestTask<string>> RefundAsync(TestNetwork network, params int[] amounts)
    {
        foreach (var amount in amounts) network.Model.CallTool("refund", new { amount });
        network.Model.Reply("Done.");
        return network.SubmitAsync<string>("support", "Refund it.");
    }

    private CallVerdict Limit(PendingCall call)
    {
        var amount = call.Arguments.Get<int>("amount");
        _judged.Enqueue(amount);
        return amount > 1000 ? CallVerdict.Refuse("That is too much.") : amount > 100 ? CallVerdict.Ask(Staff, "That is much.") : CallVerdict.Allow;
    }

    private sealed class Provider(AITool tool) : AIContextProvider
    {
        protected override ValueTask<AIContext> ProvideAIContextAsync(InvokingContext context, CancellationToken cancellationToken = default) =>
            new(new AIContext { Tools = [tool] });
    }
}
