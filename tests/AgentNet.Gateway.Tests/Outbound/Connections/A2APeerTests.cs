using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using AgentNet.AI.Exchanges.Files;
using AgentNet.AI.Inspection;
using AgentNet.Gateway.Outbound.Connections;

namespace AgentNet.Gateway.Tests.Connections;

/// <summary>Agents of other makers, each with its card and answers.</summary>
public sealed class A2APeerTests
{
    private const string Old = """{ "name": "old", "url": "http://agent.test/rpc", "protocolVersion": "0.3.0", "skills": [{ "id": "say" }, { "name": "no id" }] }""";
    private const string New = """
        { "name": "new", "skills": [{ "id": "say" }], "supportedInterfaces": [
          { "url": "grpc.test:443", "protocolBinding": "GRPC", "protocolVersion": "1.0" },
          { "url": "http://agent.test/rpc", "protocolBinding": "JSONRPC", "protocolVersion": "1.0", "tenant": "acme" }] }
        """;

    [Theory]
    [InlineData(Old, """{ "kind": "message", "messageId": "1", "role": "agent", "parts": [{ "kind": "text", "text": "Hello" }] }""")]
    [InlineData(Old, """{ "kind": "task", "id": "1", "contextId": "c", "status": { "state": "completed" }, "artifacts": [{ "artifactId": "a", "parts": [{ "kind": "text", "text": "Hello" }] }] }""")]
    [InlineData(New, """{ "message": { "messageId": "1", "role": "ROLE_AGENT", "parts": [{ "text": "Hello" }] } }""")]
    [InlineData(New, """{ "task": { "id": "1", "contextId": "c", "status": { "state": "TASK_STATE_COMPLETED", "message": { "messageId": "1", "role": "ROLE_AGENT", "parts": [{ "text": "Hello" }] } } } }""")]
    public async Task An_answer_is_found_wherever_the_agent_puts_it(string card, string result)
    {
        var agent = new Agent(card, result);
        await using var connection = new A2AConnection(new Uri("http://agent.test/"), new HttpClient(agent));
        (await connection.ListToolsAsync(default)).Select(tool => tool.Name).ShouldBe(["say"]);

        for (var attempt = 0; attempt < 2; attempt++)
        {
            var answer = await connection.CallAsync("say", new ToolCall("task-1", """{"message":"Hi"}"""u8.ToArray()), default);
            Encoding.UTF8.GetString(answer.Result).ShouldBe("\"Hello\"");
        }

        // Both attempts are the same message, so the agent can tell a repetition.
        agent.Requests.Select(request => $"{request["params"]!["message"]!["messageId"]}").ShouldBe(["task-1", "task-1"]);
        $"{agent.Requests[0]["params"]!["tenant"]}".ShouldBe(card == New ? "acme" : "");
    }

    [Theory]
    [InlineData(Old, """{ "kind": "message", "messageId": "1", "parts": [{ "kind": "file", "file": { "bytes": "/9j/", "mimeType": "image/jpg" } }] }""")]
    [InlineData(New, """{ "message": { "messageId": "1", "role": "ROLE_AGENT", "parts": [{ "raw": "/9j/" }] } }""")]
    public async Task A_picture_in_an_answer_is_a_picture_for_models(string card, string result)
    {
        await using var connection = new A2AConnection(new Uri("http://agent.test/"), new HttpClient(new Agent(card, result)));

        var answer = await connection.CallAsync("say", new ToolCall("task-1", """{"message":"Hi"}"""u8.ToArray()), default);

        ToolResult.TextOf(ToolResult.PartsOf(JsonElement.Parse(answer.Parts))!).ShouldBe("[A file of the type image/jpeg]");
    }

    [Fact]
    public async Task Work_that_an_earlier_attempt_has_cancelled_begins_again()
    {
        var agent = new Agent(New, StateOf("CANCELED"), StateOf("CANCELED"), StateOf("COMPLETED"));
        await using var connection = new A2AConnection(new Uri("http://agent.test/"), new HttpClient(agent));

        await connection.CallAsync("say", new ToolCall("task-1", """{"message":"Hi"}"""u8.ToArray(), Attempt: 3), default);

        agent.Requests.Select(request => $"{request["params"]!["message"]!["messageId"]}").ShouldBe(["task-1", "task-1-2", "task-1-3"]);

        static string StateOf(string state) => $$"""{ "task": { "id": "1", "contextId": "c", "status": { "state": "TASK_STATE_{{state}}" } } }""";
    }

    [Theory]
    [InlineData("""{ "skills": [] }""", "no interface")]
    [InlineData("""{ "url": "", "skills": [] }""", "names ''")]
    [InlineData("[", "cannot be read")]
    public async Task A_card_of_no_use_is_refused_with_whose_fault_it_is(string card, string reason)
    {
        await using var connection = new A2AConnection(new Uri("http://agent.test/"), new HttpClient(new Agent(card, "")));

        var refusal = await Should.ThrowAsync<AgentNetException>(connection.ListToolsAsync(default));

        refusal.Code.ShouldBe("connection-failed");
        refusal.Message.ShouldContain(reason);
    }

    private sealed class Agent(string card, params string[] results) : HttpMessageHandler
    {
        public List<JsonNode> Requests { get; } = [];

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (request.Method == HttpMethod.Get) return Answer(card);

            var asked = JsonNode.Parse(await request.Content!.ReadAsStringAsync(cancellationToken))!;
            Requests.Add(asked);
            return Answer(new JsonObject { ["jsonrpc"] = "2.0", ["id"] = asked["id"]!.DeepClone(), ["result"] = JsonNode.Parse(results[Math.Min(Requests.Count, results.Length) - 1]) }.ToJsonString());
        }

        private static HttpResponseMessage Answer(string json) => new(HttpStatusCode.OK) { Content = new StringContent(json, Encoding.UTF8, "application/json") };
    }
}
