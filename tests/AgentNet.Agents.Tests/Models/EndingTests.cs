using AgentNet.ReadyAgents.Tests.Models.Servers;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.ReadyAgents.Tests.Models;

/// <summary>Answers and calls that do not end well, with the providers' own clients.</summary>
public sealed class EndingTests(ProviderNode providers) : IClassFixture<ProviderNode>
{
    private ModelNode Node => providers.Node;

    [Fact]
    public async Task A_conversation_keeps_an_answer_that_is_cut_off_unless_it_is_typed()
    {
        var agent = Node.Services.GetRequiredKeyedService<AIAgent>("kimi");
        var session = await agent.CreateSessionAsync();
        providers.Kimi.Answer(ModelServer.SayTooMuch("And so on"), ModelServer.SayTooMuch("And so forth"), ModelServer.SayTooMuch("""{"urgency":1}"""));

        var plain = await Node.AskAsync("Tell me all.", "kimi@long");
        var keyed = await agent.RunAsync("Tell me all.", session);
        var typed = await Should.ThrowAsync<AgentNetException>(() => agent.RunAsync<Conversations.Triage>("Sort it.", session));

        plain.ShouldBe("And so on\n\n[Cut short: the model may write no longer answer.]");
        (keyed.Text, keyed.FinishReason).ShouldBe(("And so forth", ChatFinishReason.Length));
        typed.Code.ShouldBe("answer-cut-off");
    }

    [Fact]
    public async Task An_emoji_may_be_split_between_two_events()
    {
        providers.Kimi.Answer(ModelServer.Reply(200, Answers.Chat("""{"content":"\\ud83d \ud83d\ude00 \ud83d"}""", """{"content":"\uDE01!"}""")));

        (await Node.AskAsync("Smile.", "kimi@emoji")).ShouldBe(@"\ud83d 😀 😁!");
    }

    [Fact]
    public async Task Anthropic_is_told_of_a_failed_call_in_this_turn_and_the_next()
    {
        var call = Answers.Anthropic("tool_use", ["""{"type":"tool_use","id":"t1","name":"made_up","input":{}}"""]);
        var text = ModelServer.Reply(200, Answers.AnthropicText("Fine."));
        providers.Claude.Answer(ModelServer.Reply(200, call), text, text);

        foreach (var message in (string[])["Try it.", "Thanks."])
        {
            await Node.AskAsync(message, "claude@failed");
            $"{providers.Claude.LastBody["messages"]![2]!["content"]![0]!["is_error"]}".ShouldBe("true");
        }
    }
}
