using System.Text.Json.Nodes;
using AgentNet.AI.Exchanges;
using AgentNet.ReadyAgents.Tests.Models.Servers;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.ReadyAgents.Tests.Models;

/// <summary>Tests Gemini through Google's own client.</summary>
public sealed class GeminiAnswerTests(MakersNode node) : IClassFixture<MakersNode>
{
    private const string Grounding = """ ,"groundingMetadata":{"groundingChunks":[{"web":{"uri":"https://example.com/a","title":"A"}}]} """;

    private static readonly Func<HttpContext, Task> Fine = Reply("""{"text":"Fine."}""");

    private IEnumerable<JsonNode?> SentParts => node.Gemini.LastBody["contents"]!.AsArray().SelectMany(message => message!["parts"]!.AsArray());

    [Fact]
    public async Task A_handoff_works_although_its_call_has_no_id()
    {
        node.Gemini.Answer(Reply(Call("handoff_to_1")), Fine);

        (await node.AskAsync("gemini-gemini@ada")).ShouldBe("Fine.");
        (await node.AskAsync("gemini-gemini@ada")).ShouldBe("Fine.");
    }

    [Fact]
    public async Task The_empty_answer_of_another_member_is_not_sent()
    {
        var call = Answers.Anthropic("tool_use", ["""{"type":"tool_use","id":"t1","name":"send","input":{}}"""]);
        node.Gemini.Answer(Reply(Call("handoff_to_1")), Fine);
        node.Claude.Answer(ModelServer.Reply(200, call), ModelServer.Reply(200, Answers.Anthropic("end_turn")));
        await node.AskAsync("gemini-claude@empty");

        (await node.AskAsync("gemini-claude@empty")).ShouldBe("Fine.");

        node.Gemini.LastBody["contents"]!.AsArray().ShouldAllBe(message => message!["parts"]!.AsArray().Count > 0);
    }

    [Fact]
    public async Task Each_result_of_parallel_calls_has_the_name_of_its_own_call()
    {
        node.Gemini.Answer(Reply($"{Call("send")},{Call("made_up")}"), Fine);

        await node.AskAsync("gemini");

        SentParts.Select(part => part!["functionResponse"]?["name"]?.ToString()).OfType<string>().ShouldBe(["send", "made_up"]);
    }

    [Theory]
    [InlineData("""{"content":{"role":"model"},"finishReason":"STOP"}""", "empty")]
    [InlineData("""{"content":{"role":"model","parts":[{"text":""}]},"finishReason":"STOP"}""", "blank")]
    [InlineData("""{"finishReason":"STOP"}""", "absent")]
    public async Task An_empty_answer_after_a_tool_is_an_ending_and_is_not_sent_back(string candidate, string thread)
    {
        node.Gemini.Answer(Reply(Call("send")), ReplyWith(candidate), Fine);

        (await node.AskAsync($"gemini@{thread}")).ShouldBe("");
        (await node.AskAsync($"gemini@{thread}")).ShouldBe("Fine.");

        node.Gemini.LastBody["contents"]!.AsArray().Select(message => $"{message!["role"]}").ShouldBe(["user", "model", "user", "user"]);
    }

    [Theory]
    [InlineData("""{"content":{"role":"model","parts":[{"text":"One more."}]},"finishReason":"MALFORMED_FUNCTION_CALL"}""", "Fine.")]
    [InlineData("""{"finishReason":"MALFORMED_FUNCTION_CALL"}""", "Fine.")]
    [InlineData("""{"finishReason":"SAFETY"}""", "model-refused")]
    public async Task A_broken_call_and_a_filter_are_no_endings(string candidate, string expected)
    {
        node.Gemini.Answer(Reply(Call("send")), ReplyWith(candidate), Fine);

        (await node.AskAsync("gemini")).ShouldBe(expected);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_pages_of_a_search_are_citations(bool isStreamed)
    {
        node.Gemini.Answer(Reply("""{"text":"It costs 42."}""", Grounding));
        var client = node.Services.GetRequiredKeyedService<IChatClient>("gemini");

        var answer = isStreamed ? await client.GetStreamingResponseAsync("Price?").ToChatResponseAsync() : await client.GetResponseAsync("Price?");

        answer.Messages.SelectMany(Citations.Of).Select(cited => $"{cited.Url} {cited.Title}").ShouldBe(["https://example.com/a A"]);
    }

    private static string Call(string name) => $$$$"""{"functionCall":{"name":"{{{{name}}}}","args":{}}}""";

    private static Func<HttpContext, Task> Reply(string parts, string more = "") =>
        ReplyWith($$"""{"content":{"role":"model","parts":[{{parts}}]},"finishReason":"STOP"{{more}}}""");

    private static Func<HttpContext, Task> ReplyWith(string candidate) => http =>
    {
        var answer = $$"""{"candidates":[{{candidate}}],"responseId":"1"}""";
        return ModelServer.Reply(200, http.Request.Path.Value!.Contains("stream") ? $"data: {answer}\n\n" : answer)(http);
    };
}
