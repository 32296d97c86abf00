using System.Text.Json;
using AgentNet.Gateway.Protocols.Mcp;
using ModelContextProtocol;
using ModelContextProtocol.Protocol;

namespace AgentNet.Gateway.Tests.Mcp;

public sealed class McpQuestionsTests
{
    [Theory]
    [InlineData("{}", false)]
    [InlineData("""{ "elicitation": {} }""", true)]
    [InlineData("""{ "elicitation": { "form": {}, "url": {} } }""", true)]
    [InlineData("""{ "elicitation": { "url": {} } }""", false)]
    public void Only_clients_that_show_forms_are_asked(string capabilities, bool isAsked)
    {
        var client = JsonSerializer.Deserialize<ClientCapabilities>(capabilities, McpJsonUtilities.DefaultOptions);
        var request = new JsonRpcRequest { Method = "tasks/get", Context = new JsonRpcMessageContext { ClientCapabilities = client } };

        McpQuestions.CanBeAskedBy(request).ShouldBe(isAsked);
    }
}
