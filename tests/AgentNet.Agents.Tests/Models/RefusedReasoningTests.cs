using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using AgentNet.ReadyAgents.Tests.Models.Servers;
using Microsoft.AspNetCore.Http;

namespace AgentNet.ReadyAgents.Tests.Models;

/// <summary>The server binds each block of thinking to the instructions, as new Claude models do.</summary>
public sealed class RefusedReasoningTests(MakersNode node) : IClassFixture<MakersNode>
{
    private string _key = "first";
    private int _refusals;

    private IEnumerable<JsonNode> SentThinking => node.Claude.LastBody["messages"]!.AsArray().SelectMany(message => message!["content"]!.AsArray())
        .Where(block => $"{block!["type"]}" == "thinking")!;

    [Fact]
    public async Task Thinking_is_refused_once_and_the_thinking_after_it_goes_back_also_after_a_restart()
    {
        node.Claude.Answer(Call("send"), Say());
        await node.AskAsync("claude@ada");
        _key = "second";

        for (var turn = 0; turn < 3; turn++)
        {
            if (turn == 2) await node.RestartAsync();
            node.Claude.Answer(turn == 0 ? [Say(), Call("send"), Say()] : [Call("send"), Say()]);
            (await node.AskAsync("claude@ada")).ShouldBe("Fine.");
        }

        (_refusals, SentThinking.Count()).ShouldBe((1, 5));
    }

    [Fact]
    public async Task The_reasoning_of_another_provider_is_not_sent()
    {
        const string Handoff = """{"tool_calls":[{"id":"c1","function":{"name":"handoff_to_1","arguments":"{}"}}]}""";
        node.Kimi.Answer(ModelServer.Reply(200, Answers.Chat("""{"reasoning_content":"Hm."}""", """{"content":"One moment."}""", Handoff)));
        node.Claude.Answer(Call("send"), Say());

        (await node.AskAsync("kimi-claude@ada"))!.ShouldEndWith("Fine.");

        (_refusals, SentThinking.Count()).ShouldBe((0, 1));
    }

    [Fact]
    public async Task A_member_gets_its_own_thinking_and_not_that_of_other_members()
    {
        node.Claude.Answer(Call("send"), Call("handoff_to_1"), Call("send"), Say());

        (await node.AskAsync("claude-claude@ada"))!.ShouldEndWith("Fine.");

        (_refusals, SentThinking.Count()).ShouldBe((0, 1));
    }

    private Func<HttpContext, Task> Say() => Think("end_turn", Answers.AnthropicBlock("Fine."));

    private Func<HttpContext, Task> Call(string name) =>
        Think("tool_use", [$$$"""{"type":"tool_use","id":"t{{{Guid.NewGuid():n}}}","name":"{{{name}}}","input":{}}"""]);

    private Func<HttpContext, Task> Think(string reason, string[] block) => http =>
    {
        var signature = Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes($"{_key} {node.Claude.LastBody["system"]![0]!["text"]}")));
        string[] thinking = ["""{"type":"thinking","thinking":"Hm.","signature":""}""", $$"""{"type":"signature_delta","signature":"{{signature}}"}"""];
        if (SentThinking.All(sent => $"{sent["signature"]}" == signature)) return ModelServer.Reply(200, Answers.Anthropic(reason, thinking, block))(http);

        _refusals++;
        const string Message = "messages.1.content.0: Invalid `signature` in `thinking` block. The block is bound to a different conversation.";
        return ModelServer.Reply(400, $$$"""{"type":"error","error":{"type":"invalid_request_error","message":"{{{Message}}}"}}""")(http);
    };
}
