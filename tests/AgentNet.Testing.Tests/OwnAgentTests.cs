using AgentNet.People;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Testing.Tests;

/// <summary>An application's own agent, which its test calls as the application does.</summary>
public sealed class OwnAgentTests
{
    [Fact]
    public async Task A_run_waits_for_days_and_its_tool_runs_once()
    {
        var refunds = 0;
        var refund = AIFunctionFactory.Create(() => ++refunds, "refund").ApprovedBy(Addressee.Role("staff"));
        var model = new TestModel((messages, _) =>
            messages[^1].Text == "Refund" ? new FunctionCallContent("call", "refund") : new TextContent($"{messages.Count} messages"));
        await using var network = await TestNetwork.StartAsync(net =>
        {
            net.Services.AddSingleton<AIAgent>(model.AsAIAgent(tools: [refund]));
            net.MakeDurable("support");
        });
        var agent = network.Services.GetRequiredService<AIAgent>();
        var session = await agent.CreateSessionAsync();
        using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(1));

        (await agent.RunAsync("Refund", session, cancellationToken: timeout.Token)).Text.ShouldContain("waiting");
        await network.AdvanceAsync(TimeSpan.FromDays(3));
        await network.AnswerAsync("yes");

        (await agent.RunAsync("Thanks", session, cancellationToken: timeout.Token)).Text.ShouldBe("5 messages");
        refunds.ShouldBe(1);
    }
}
