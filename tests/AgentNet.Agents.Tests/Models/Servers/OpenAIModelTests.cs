using System.Text.Json.Nodes;
using AgentNet.Models.Requests;
using Microsoft.Extensions.AI;

namespace AgentNet.ReadyAgents.Tests.Models.Servers;

/// <summary>Tests the Responses API, and the choice between it and chat completions.</summary>
public sealed class OpenAIModelTests
{
    private const string OpenAI = "https://api.openai.com/v1";
    private const string Proxy = "https://models.example.com/v1";

    [Theory]
    [InlineData(OpenAI, 1)]
    [InlineData("https://eu.api.openai.com/v1", 1)]
    [InlineData("https://contoso.openai.azure.com/openai/v1/", 1)]
    [InlineData("https://contoso.services.ai.azure.com/openai/v1", 1)]
    [InlineData(Proxy, 2)]
    public async Task A_model_that_takes_tools_only_in_the_Responses_API_is_asked_there(string endpoint, int firstRequests)
    {
        var server = new FakeServer(RefuseToolsWithReasoning) { Responses = SayFine };
        using var client = server.CreateClient(endpoint, effort: "xhigh");

        await new Conversation().ContinueAsync(client);
        var answer = await new Conversation().ContinueAsync(client);

        (answer.Text, answer.ConversationId, answer.Usage!.OutputTokenCount).ShouldBe(("Fine.", null, 300));
        server.Requests.Count.ShouldBe(firstRequests + 1);
        var sent = server.Requests[^1];
        $"{sent["store"]} {sent["include"]![0]} {sent["reasoning"]!["effort"]} {sent["tools"]![0]!["strict"]}"
            .ShouldBe("false reasoning.encrypted_content xhigh false");
    }

    [Theory]
    [InlineData(OpenAI)]
    [InlineData(Proxy)]
    public async Task Without_the_Responses_API_reasoning_is_switched_off_unless_an_effort_is_set(string endpoint)
    {
        var server = new FakeServer(RefuseToolsWithReasoning);

        (await new Conversation().ContinueAsync(server.CreateClient(endpoint))).Text.ShouldBe("Fine.");
        var error = await Should.ThrowAsync<Exception>(() => new Conversation().ContinueAsync(server.CreateClient(endpoint, effort: "high")));

        ModelFailure.Of(error).Message.ShouldContain("param reasoning_effort");
    }

    [Theory]
    [InlineData("http://localhost:11434/v1", "auto", "messages")]
    [InlineData("http://localhost:11434/v1", "responses", "input")]
    [InlineData(OpenAI, "chat-completions", "messages")]
    public async Task Local_servers_keep_chat_completions_and_the_protocol_can_be_set(string endpoint, string protocol, string field)
    {
        var server = new FakeServer(ChatFine) { Responses = SayFine };

        await new Conversation().ContinueAsync(server.CreateClient(endpoint, protocol: protocol));

        server.Requests.ShouldHaveSingleItem().ContainsKey(field).ShouldBeTrue();
    }

    [Theory]
    [InlineData(401, "You have insufficient permissions for this operation. Missing scopes: api.responses.write.", null, 3)]
    [InlineData(400, "The requested model is not supported with the Responses API.", "model", 3)]
    [InlineData(400, "Invalid schema for function 'calculate'.", "tools[0].parameters", 4)]
    public async Task What_worked_with_chat_completions_still_works(int status, string message, string? param, int requests)
    {
        var server = new FakeServer(ChatFine) { Responses = _ => FakeServer.Refuse(message, param, status: status) };
        using var client = server.CreateClient(OpenAI);

        for (var time = 0; time < 2; time++) (await new Conversation().ContinueAsync(client)).Text.ShouldBe("Fine.");

        // A refusal of one field does not take the Responses API from later requests.
        server.Requests.Count.ShouldBe(requests);
    }

    [Fact]
    public async Task Options_that_only_chat_completions_have_are_not_lost()
    {
        var server = new FakeServer(ChatFine) { Responses = SayFine };

        await new Conversation { Options = { StopSequences = ["END"] } }.ContinueAsync(server.CreateClient(OpenAI));

        server.Requests.ShouldHaveSingleItem().ContainsKey("stop").ShouldBeTrue();
    }

    [Fact]
    public async Task A_model_that_does_not_think_is_not_asked_for_encrypted_reasoning_again()
    {
        var server = new FakeServer(_ => throw new NotSupportedException())
        {
            Responses = request =>
                request.ContainsKey("include") ? FakeServer.Refuse("Encrypted content is not supported with this model.", "include") : SayFine(request),
        };
        using var client = server.CreateClient(OpenAI);

        for (var time = 0; time < 2; time++) await new Conversation().ContinueAsync(client);

        server.Requests.Count.ShouldBe(3);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_items_of_an_answer_go_back_unchanged(bool isStreamed)
    {
        string[] items = [Answers.Reasoning, Answers.Message("Let me see.", "commentary"), Answers.Call("calculate", """{ "digits": 2 }""")];
        var server = new FakeServer(_ => throw new NotSupportedException())
        {
            Responses = _ => isStreamed ? FakeServer.Events(Answers.Responses(items)) : FakeServer.Reply(200, Answers.Response("completed", items)),
        };
        var conversation = new Conversation();

        await conversation.ContinueAsync(server.CreateClient(OpenAI), isStreamed);
        await conversation.ContinueAsync(server.CreateClient(OpenAI), isStreamed);

        var sent = server.Requests[1]["input"]!.AsArray();
        sent.Count.ShouldBe(5);
        for (var index = 0; index < items.Length; index++) Conversation.ShouldBeJson(sent[index + 1], items[index]);
    }

    [Fact]
    public async Task A_conversation_continues_when_its_reasoning_cannot_be_decrypted_or_comes_from_another_model()
    {
        var server = new FakeServer(_ => throw new NotSupportedException())
        {
            Responses = request => request["input"]!.AsArray().Any(item => $"{item!["type"]}" == "reasoning" || item["id"] is not null)
                ? FakeServer.Refuse("The encrypted content gAAA could not be verified.", code: "invalid_encrypted_content")
                : FakeServer.Events(Answers.Responses(Answers.Reasoning, Answers.Call("calculate"))),
        };
        var conversation = new Conversation();
        conversation.Messages.AddRange([new(ChatRole.Assistant, [new TextReasoningContent("Hm."), new TextContent("Exactly?")]), new(ChatRole.User, "Yes.")]);
        await conversation.ContinueAsync(server.CreateClient(OpenAI));

        (await conversation.ContinueAsync(server.CreateClient(OpenAI))).Calls().ShouldHaveSingleItem();

        server.Requests.Count.ShouldBe(3);
    }

    [Theory]
    [InlineData("max_output_tokens", "length")]
    [InlineData("content_filter", "content_filter")]
    public async Task An_incomplete_answer_says_why_and_what_it_has_used(string reason, string finishReason)
    {
        var end = Answers.Event("response.incomplete", "response", Answers.Response("incomplete", [], $$"""  "incomplete_details":{"reason":"{{reason}}"}"""));
        var server = new FakeServer(ChatFine) { Responses = _ => FakeServer.Events(Answers.ResponsesEndingWith(end, Answers.Reasoning)) };

        var answer = await new Conversation().ContinueAsync(server.CreateClient(OpenAI));

        (answer.FinishReason?.Value, answer.Usage?.OutputTokenCount).ShouldBe((finishReason, 300));
    }

    [Theory]
    [InlineData("error", "context_length_exceeded", "too long")]
    [InlineData("error", "insufficient_quota", "no credit")]
    [InlineData("response.failed", "invalid_prompt", "content filter")]
    [InlineData("response.failed", "server_error", "gave no answer")]
    public async Task Errors_within_a_stream_are_sorted_like_others(string type, string code, string expected)
    {
        var error = $$"""{"code":"{{code}}","message":"No.","param":null}""";
        var end = type == "error" ? Answers.Event(type, "error", error) : Answers.Event(type, "response", Answers.Response("failed", [], $"\"error\":{error}"));
        var server = new FakeServer(ChatFine) { Responses = _ => FakeServer.Events(Answers.ResponsesEndingWith(end)) };

        var failure = ModelFailure.Of(await Should.ThrowAsync<Exception>(() => new Conversation().ContinueAsync(server.CreateClient(OpenAI))));

        failure.Message.ShouldContain(expected);
        failure.Message.ShouldContain($"code {code}");
    }

    private static HttpResponseMessage SayFine(JsonObject request) => FakeServer.Events(Answers.Responses(Answers.Message("Fine.")));

    private static HttpResponseMessage ChatFine(JsonObject request) => FakeServer.Events(Answers.Chat("""{"content":"Fine."}"""));

    private static HttpResponseMessage RefuseToolsWithReasoning(JsonObject request) => $"{request["reasoning_effort"]}" == "none"
        ? ChatFine(request)
        : FakeServer.Refuse("Function tools with reasoning_effort are not supported in /v1/chat/completions. Use /v1/responses instead.", "reasoning_effort");
}
