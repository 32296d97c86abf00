using AgentNet.Models.Requests;
using AgentNet.ReadyAgents.Tests.Models.Servers;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.AI;

namespace AgentNet.ReadyAgents.Tests.Models;

public sealed class EmptyAnswerTests(MakersNode node) : IClassFixture<MakersNode>
{
    private static readonly Func<HttpContext, Task> Fine = ModelServer.Reply(200, Answers.AnthropicText("Fine."));

    [Fact]
    public async Task An_empty_answer_after_a_tool_completes_the_exchange()
    {
        var call = Answers.Anthropic("tool_use", Answers.AnthropicBlock("I send it."), ["""{"type":"tool_use","id":"t1","name":"send","input":{}}"""]);
        node.Claude.Answer(ModelServer.Reply(200, call), ModelServer.Reply(200, Answers.Anthropic("end_turn")), Fine);
        node.Sent = 0;

        (await node.AskAsync("claude@mail")).ShouldBe("I send it.");

        (node.Sent, node.Claude.RequestCount).ShouldBe((1, 2));
        (await node.AskAsync("claude@mail")).ShouldBe("Fine.");
    }

    [Fact]
    public async Task Chat_completions_get_no_empty_message_in_the_next_turn()
    {
        node.Kimi.Answer(ModelServer.Call("send", new { }), ModelServer.Say(""), ModelServer.Say("Fine."));
        (await node.AskAsync("kimi@mail")).ShouldBe("");

        await node.AskAsync("kimi@mail");

        node.Kimi.LastRequest.TakeLast(2).ShouldBe(["assistant:  ", "user: Do it."]);
    }

    [Theory]
    [InlineData("stop_sequence", "")]
    [InlineData("end_turn", "Fine.")]
    public async Task Without_a_tool_only_a_stop_sequence_ends_an_empty_answer(string reason, string expected)
    {
        node.Claude.Answer(ModelServer.Reply(200, Answers.Anthropic(reason)), Fine);

        (await node.AskAsync("claude")).ShouldBe(expected);
    }

    [Theory]
    [InlineData("stop", false, true)]
    [InlineData("stop", true, false)]
    [InlineData(null, false, false)]
    public void An_answer_that_is_typed_or_has_broken_off_may_not_be_empty(string? reason, bool isTyped, bool expected)
    {
        var answer = new ChatResponse { FinishReason = reason is null ? null : new ChatFinishReason(reason) };
        var options = new ChatOptions { ResponseFormat = isTyped ? ChatResponseFormat.Json : null };

        EmptyAnswers.IsEnding(answer, [new(ChatRole.Tool, [new FunctionResultContent("1", "Sent.")])], options).ShouldBe(expected);
    }
}
