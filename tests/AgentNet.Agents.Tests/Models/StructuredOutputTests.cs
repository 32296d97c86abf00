using System.Text.Json.Nodes;
using AgentNet.ReadyAgents.Tests.Conversations;
using AgentNet.ReadyAgents.Tests.Models.Servers;

namespace AgentNet.ReadyAgents.Tests.Models;

public sealed class StructuredOutputTests(ProviderNode providers) : IClassFixture<ProviderNode>
{
    [Theory]
    [InlineData(0, "true")]
    [InlineData(1, "false")]
    [InlineData(2, null)]
    public async Task A_typed_call_is_strict_unless_the_server_refuses_that_or_any_schema(int refusals, string? strict)
    {
        var refusal = ModelServer.Reply(400, """{"error":{"message":"Invalid schema for response_format 'result'.","param":"text.format.schema"}}""");
        var answer = ModelServer.Reply(200, Answers.Responses(Answers.Message("""{\"urgency\":3}""")));
        providers.Gpt.Answer([.. Enumerable.Repeat(refusal, refusals), answer]);

        (await providers.Node.Tasks.CallAsync<Triage>("gpt", "It burns."))!.Urgency.ShouldBe(3);

        var request = providers.Gpt.LastBody;
        (request["text"]?["format"] is JsonObject format ? $"{format["strict"] ?? false}" : null).ShouldBe(strict);
        $"{request["instructions"]}".Contains("\"urgency\"").ShouldBe(strict is null);
        $"{request["tools"]![0]!["strict"]}".ShouldBe("false");
    }
}
