using AgentNet.Exchanges;
using AgentNet.People;
using Microsoft.Agents.AI;
using Microsoft.Agents.AI.Workflows;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

#pragma warning disable MAAI001 // UseToolApproval is experimental.

namespace AgentNet.Testing.Tests;

public sealed class ApprovalTests
{
    private static readonly ApprovalAnswer Fifty = new(true) { Arguments = new { amount = 50 } };

    private readonly List<int> _paid = [];

    [Theory]
    [InlineData("plain")]
    [InlineData("middleware")]
    [InlineData("invoker")]
    [InlineData("rules")]
    [InlineData("team")]
    [InlineData("function")]
    public async Task The_function_runs_with_the_edit_and_the_model_learns_of_it(string kind)
    {
        await using var network = await TestNetwork.StartAsync(net => AddSupport(net, kind));
        if (kind == "function") network.Model.CallTool("cashier", new { query = "Refund it." });
        network.Model.CallTool("refund", new { order = 17, amount = 500 }).Reply("Done.").Reply("Done.");
        var task = await network.SubmitAsync<string>("support", "Refund it.", task => task.Agent = "support@ada");

        await network.AnswerAsync(Fifty);

        await task.ResultAsync();
        _paid.ShouldBe([50]);
        ResultsOf(network).First().ShouldEndWith("It ran with {\"amount\":50} instead of your values.]\n{\"order\":17,\"amount\":50}");
        if (kind != "function") (await AmountInTranscriptAsync(network)).ShouldBe("50");
    }

    [Fact]
    public async Task A_crash_at_any_point_changes_neither_the_arguments_nor_what_the_model_reads()
    {
        var crashes = await TestNetwork.CrashEverywhereAsync(
            net => AddSupport(net, "plain"),
            async network =>
            {
                _paid.Clear();
                network.Model.CallTool("refund", new { order = 17, amount = 500 }).CallTool("refund", new { order = 18, amount = 9 }).Reply("Done.");
                var task = await network.SubmitAsync<string>("support", "Refund it.", task => task.Agent = "support@ada");
                await network.AnswerAsync(Fifty);
                await network.AnswerAsync(new ApprovalAnswer(false) { Reason = "Not that one." });
                await task.ResultAsync();

                _paid.Distinct().ShouldBe([50]);
                ResultsOf(network).Distinct().Select(result => result[..20]).ShouldBe(["[A person has change", "A person has refused"]);
                (await AmountInTranscriptAsync(network)).ShouldBe("50");
            });

        crashes.ShouldBeGreaterThan(2);
    }

    [Fact]
    public async Task An_undo_gets_the_edited_arguments()
    {
        await using var network = await TestNetwork.StartAsync(net =>
        {
            var refund = AIFunctionFactory.Create((int amount) => amount, "refund").WithUndo<int>(amount => Task.Run(() => _paid.Add(-amount)));
            net.Services.AddScriptedModel();
            net.AddAgent("support", services =>
                services.GetRequiredService<IChatClient>().AsAIAgent(tools: [refund.ApprovedBy(Addressee.Role("staff"), editable: "amount")]));
        });
        network.Model.CallTool("refund", new { amount = 500 });
        var task = await network.SubmitAsync<string>("support", "Refund it.");
        await network.AnswerAsync(Fifty);

        await Should.ThrowAsync<Exception>(task.ResultAsync());

        _paid.ShouldBe([-50]);
    }

    [Fact]
    public async Task A_call_that_the_framework_returns_for_approval_refuses_edits_and_takes_a_reason()
    {
        await using var network = await TestNetwork.StartAsync(net =>
        {
            var refund = new ApprovalRequiredAIFunction(AIFunctionFactory.Create((int amount) => _paid.Add(amount), "refund"));
            net.Services.AddScriptedModel();
            net.AddAgent("support", services => services.GetRequiredService<IChatClient>().AsAIAgent(tools: [refund]).AsBuilder().UseToolApproval().Build());
        });
        network.Model.CallTool("refund", new { amount = 500 }).Reply("Fine.");
        var task = await network.SubmitAsync<string>("support", "Refund it.");

        (await Should.ThrowAsync<AgentNetException>(network.AnswerAsync(Fifty))).Code.ShouldBe("edit-not-allowed");
        await network.AnswerAsync("No: only 50.");

        await task.ResultAsync();
        _paid.ShouldBeEmpty();
        ResultsOf(network).Single().ShouldEndWith("Their reason: only 50.");
    }

    [Fact]
    public void Only_parameters_can_be_editable() => Should
        .Throw<ArgumentException>(() => AIFunctionFactory.Create((int amount) => amount, "refund").ApprovedBy(Addressee.Person, editable: "amout"))
        .Message.ShouldContain("It has: amount.");

    private static IEnumerable<string> ResultsOf(TestNetwork network) => network.Model.Requests.SelectMany(request => request)
        .SelectMany(message => message.Contents).OfType<FunctionResultContent>().Select(returned => $"{returned.Result}");

    private static async Task<string> AmountInTranscriptAsync(TestNetwork network)
    {
        var exchange = (await network.Services.GetRequiredService<TranscriptClient>().GetAsync("support@ada")).Single();
        return $"{exchange.Answer.SelectMany(message => message.Contents).OfType<FunctionCallContent>().First().Arguments!["amount"]}";
    }

    private static ChatClientAgent WithInvoker(ChatClientAgent agent)
    {
        agent.GetService<FunctionInvokingChatClient>()!.FunctionInvoker = (call, stop) => call.Function.InvokeAsync(new(call.CallContent.Arguments), stop);
        return agent;
    }

    private void AddSupport(AgentNetBuilder net, string kind)
    {
        net.Services.AddScriptedModel();
        net.AddAgent("support", services =>
        {
            var model = services.GetRequiredService<IChatClient>();
            var refund = AIFunctionFactory.Create(Refund, "refund").ApprovedBy(Addressee.Role("staff"), editable: "amount");
            var cashier = model.AsAIAgent(new ChatClientAgentOptions { Id = "cashier", Name = "cashier", ChatOptions = new() { Tools = [refund] } });
            return kind switch
            {
                "middleware" => cashier.AsBuilder().Use((_, call, next, stop) => next(call, stop)).Build(),
                "invoker" => WithInvoker(cashier),
                "rules" => cashier.AsBuilder().UseToolApproval().Build(),
                "team" => AgentWorkflowBuilder.BuildSequential(cashier).AsAIAgent(name: "team"),
                "function" => model.AsAIAgent(name: "boss", tools: [cashier.AsAIFunction()]),
                _ => cashier,
            };
        });
    }

    private object Refund(int order, int amount)
    {
        _paid.Add(amount);
        return new { order, amount };
    }
}
