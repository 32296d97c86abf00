using AgentNet.Exchanges;
using AgentNet.People;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Testing.Tests;

public sealed class ConversationTests
{
    [Theory]
    [InlineData(NewMessageBehavior.Queue)]
    [InlineData(NewMessageBehavior.Replace)]
    [InlineData(NewMessageBehavior.Steer)]
    public async Task A_conversation_goes_on_while_its_tools_wait_for_days(NewMessageBehavior behavior)
    {
        await using var network = await TestNetwork.StartAsync(net => AddSupport(net, behavior));
        network.Model.CallTool("refund").Reply("Not yet.").CallTool("remind", new { input = "parcel" }).Reply("Done.");
        var start = network.Clock.GetUtcNow();

        var refund = await network.SubmitAsync<string>("support", "Refund it.", task => task.Agent = "support@ada");
        var question = await network.SubmitAsync<string>("support", "Well?", task => task.Agent = "support@ada");
        (await question.ResultAsync()).ShouldBe("Not yet.");
        using (CurrentPerson.Use("sam", "staff")) await network.AnswerAsync("yes");

        (await refund.ResultAsync()).ShouldBe("Done.");
        (network.Clock.GetUtcNow() - start).ShouldBe(TimeSpan.FromDays(3), tolerance: TimeSpan.FromSeconds(1));
        (await network.Services.GetRequiredService<TranscriptClient>().GetAsync("support@ada")).Select(exchange => exchange.Answer.Count).ShouldBe([5, 1]);
    }

    [Fact]
    public async Task A_crash_at_any_point_leaves_each_message_once_in_the_transcript()
    {
        var crashes = await TestNetwork.CrashEverywhereAsync(
            net => AddSupport(net, NewMessageBehavior.Queue),
            async network =>
            {
                network.Model.CallTool("remind", new { input = "parcel" }).Reply("Done.");
                await (await network.SubmitAsync<string>("support", "Remind me.", task => task.Agent = "support@ada")).ResultAsync();

                var exchange = (await network.Services.GetRequiredService<TranscriptClient>().GetAsync("support@ada")).Single();
                exchange.Answer.Select(message => message.Role.Value).ShouldBe(["assistant", "tool", "assistant"]);
            });

        crashes.ShouldBeGreaterThan(2);
    }

    [Fact]
    public async Task A_keyed_agent_and_a_typed_task_work_without_a_node()
    {
        await using var network = await TestNetwork.StartAsync(net => AddSupport(net, NewMessageBehavior.Queue));
        network.Model.Reply("Hello.").Reply("""{"number":17}""");

        (await network.Services.GetRequiredKeyedService<AIAgent>("support").RunStreamingAsync("Hi.").ToAgentResponseAsync()).Text.ShouldBe("Hello.");
        (await (await network.SubmitAsync<Order>("support", "Which order?")).ResultAsync()).Number.ShouldBe(17);
    }

    private static void AddSupport(AgentNetBuilder net, NewMessageBehavior behavior)
    {
        net.Services.AddScriptedModel();
        var refund = AIFunctionFactory.Create(() => "Refunded.", "refund").ApprovedBy(Addressee.Role("staff"));
        net.AddAgent("support", services => services.GetRequiredService<IChatClient>().AsAIAgent(tools: [refund]), options =>
        {
            options.Tools = ["remind"];
            options.OnNewMessage = behavior;
        });
        net.AddAgent("reminder", "remind", async (string what, TaskContext context) =>
        {
            await context.DelayAsync(TimeSpan.FromDays(3));
            return what;
        });
    }
}
