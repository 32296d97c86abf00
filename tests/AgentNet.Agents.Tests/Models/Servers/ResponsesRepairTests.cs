using System.Text.Json.Nodes;
using AgentNet.Models.Requests;
using AgentNet.Models.Servers;
using Microsoft.Extensions.AI;

namespace AgentNet.ReadyAgents.Tests.Models.Servers;

/// <summary>Tests answers of servers that deviate from the Responses API, and the items that go back to them.</summary>
public sealed class ResponsesRepairTests
{
    private const string Search = """{"id":"ws_1","type":"web_search_call","status":"completed","action":{"type":"search","query":"price"}}""";

    [Theory]
    [InlineData("created_at", "1787150055.0")]
    [InlineData("reasoning", "\"The user wants a word.\"")]
    [InlineData("text", "\"Fine.\"")]
    [InlineData("usage", """{"input_tokens":100,"output_tokens":300,"total_tokens":null,"input_tokens_details":{"cached_tokens":null}}""")]
    public async Task A_response_with_an_unexpected_field_is_read(string field, string value)
    {
        var response = JsonNode.Parse(Answers.Response("completed", [Answers.Message("Fine.")]))!;
        response[field] = JsonNode.Parse(value);
        var events = Answers.ResponsesEndingWith(Answers.Event("response.completed", "response", response.ToJsonString()), Answers.Message("Fine."));
        using var client = Serve(request => request["stream"] is null ? FakeServer.Reply(200, response.ToJsonString()) : FakeServer.Events(events)).Client;

        foreach (var isStreamed in (bool[])[true, false])
        {
            var answer = await new Conversation().ContinueAsync(client, isStreamed);
            (answer.Text, answer.Usage!.OutputTokenCount).ShouldBe(("Fine.", 300));
        }
    }

    [Fact]
    public async Task A_call_gets_an_id_that_pairs_it_with_its_result()
    {
        var (server, client) = Serve(_ => FakeServer.Events(Answers.Responses("""{"type":"function_call","name":"calculate","arguments":{"digits":2}}""")));
        var conversation = new Conversation();

        var call = (await conversation.ContinueAsync(client)).Calls().ShouldHaveSingleItem();
        await conversation.ContinueAsync(client);

        $"{call.Arguments!["digits"]}".ShouldBe("2");
        server.Requests[1]["input"]!.AsArray().Skip(1).Select(item => $"{item!["call_id"]}").ShouldBe([call.CallId, call.CallId]);
    }

    [Fact]
    public async Task An_error_in_another_form_keeps_its_meaning()
    {
        using var client = Serve(_ => FakeServer.Reply(200, Answers.Response("failed", [], """ "error":{"code":402,"message":"Pay."} """))).Client;

        var error = await Should.ThrowAsync<Exception>(() => new Conversation().ContinueAsync(client, isStreamed: false));

        ModelFailure.Describe(error).ShouldContain("no credit");
    }

    [Fact]
    public async Task A_search_is_stored_once_and_goes_back_once_also_if_an_earlier_release_has_stored_it_twice()
    {
        var (server, client) = Serve(_ => FakeServer.Events(Answers.Responses(Search, Answers.Message("It costs 42."))));
        var conversation = new Conversation();
        await conversation.ContinueAsync(client);
        var stored = Attachments.Find(conversation.Messages[1], "responses small")!.DeepClone().AsArray();
        stored.Count.ShouldBe(2);
        stored.Insert(0, stored[0]!.DeepClone());
        conversation.Messages[1].AdditionalProperties = Attachments.Create("responses small", stored);

        await conversation.ContinueAsync(client);

        server.Requests[1]["input"]!.AsArray().Select(item => $"{item!["type"]}").ShouldBe(["message", "web_search_call", "message"]);
    }

    private static (FakeServer Server, IChatClient Client) Serve(Func<JsonObject, HttpResponseMessage> answer)
    {
        var server = new FakeServer(_ => FakeServer.Reply(404, "{}")) { Responses = answer };
        return (server, server.CreateClient(protocol: "responses"));
    }
}
