using AgentNet.Models.Servers;
using Microsoft.Extensions.AI;

namespace AgentNet.ReadyAgents.Tests.Models.Servers;

public sealed class CallIdsTests
{
    [Theory]
    [InlineData("messages.1.content.0.tool_use.id: String should match pattern '^[a-zA-Z0-9_-]+$'", null)]
    [InlineData("Invalid value: string too long.", "messages[1].tool_calls[0].id")]
    public async Task Ids_that_the_provider_refuses_are_replaced_in_calls_and_their_results(string refusal, string? param)
    {
        var server = new FakeServer(request => request.ToJsonString().Contains("functions.order:0")
            ? FakeServer.Refuse(refusal, param)
            : FakeServer.Events(Answers.Chat("""{"content":"Fine."}""")));
        using var client = new CallIds(server.CreateClient());
        var messages = ((string[])["functions.order:0", "functions.order:0", "call_7"]).SelectMany(id => (ChatMessage[])
            [new(ChatRole.Assistant, [new FunctionCallContent(id, "order")]), new(ChatRole.Tool, [new FunctionResultContent(id, "Ordered.")])]);

        (await client.GetStreamingResponseAsync(messages).ToChatResponseAsync()).Text.ShouldBe("Fine.");

        var ids = server.Requests[1]["messages"]!.AsArray().Select(message => $"{message!["tool_call_id"] ?? message["tool_calls"]![0]!["id"]}").ToList();
        ids.ShouldBe([ids[0], ids[0], ids[2], ids[2], "call_7", "call_7"]);
        ids.Distinct().Count().ShouldBe(3);
    }
}
