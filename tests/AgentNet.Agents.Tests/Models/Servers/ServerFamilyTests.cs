using AgentNet.AI.Metering;
using AgentNet.Models.Servers;
using Microsoft.Extensions.AI;

namespace AgentNet.ReadyAgents.Tests.Models.Servers;

public sealed class ServerFamilyTests
{
    public static TheoryData<string> Families => [.. ServerFamily.All.Keys];

    [Theory]
    [MemberData(nameof(Families))]
    public async Task Every_server_accepts_a_conversation_and_respects_its_limit(string family)
    {
        var (server, endpoint) = (ServerFamily.All[family].Start(), ServerFamily.All[family].Endpoint);
        using var client = server.CreateClient(endpoint);
        ChatMessage[] messages =
        [
            new(ChatRole.System, "Be brief."),
            new(ChatRole.User, "6*7?") { AuthorName = "alice" },
            new(ChatRole.Assistant, [new FunctionCallContent("call_7Rf2bJq0", "calculate", new Dictionary<string, object?> { ["expression"] = "6*7" })]) { AuthorName = "writer" },
            new(ChatRole.Tool, [new FunctionResultContent("call_7Rf2bJq0", "42")]),
            new(ChatRole.System, "Come to an end."),
        ];

        for (var time = 0; time < 2; time++)
        {
            var answer = await client.GetStreamingResponseAsync(messages, new ChatOptions { MaxOutputTokens = 100 }).ToChatResponseAsync();

            (answer.FinishReason, answer.Usage?.InputTokenCount, answer.Usage?.OutputTokenCount).ShouldBe((ChatFinishReason.Length, 20, 100));
        }

        // A field that the server has refused is not sent again.
        server.Requests.Count.ShouldBeLessThanOrEqualTo(3);
    }

    [Theory]
    [InlineData("max_tokens is too large: 50000. This model supports at most 4096 completion tokens.")]
    [InlineData("This model's maximum context length is 8192 tokens. However, you requested 50010 tokens (10 in the messages, 50000 in the completion).")]
    public async Task A_limit_above_that_of_the_model_is_left_out(string refusal)
    {
        var server = new FakeServer(request => request.ContainsKey("max_tokens")
            ? FakeServer.Reply(400, $"{{\"error\":{{\"message\":\"{refusal}\"}}}}")
            : FakeServer.Stream("""{"choices":[{"delta":{"content":"Fine."}}]}""", "[DONE]"));
        using var client = server.CreateClient();

        (await client.GetStreamingResponseAsync("How are you?", new ChatOptions { MaxOutputTokens = 50_000 }).ToChatResponseAsync()).Text.ShouldBe("Fine.");
    }

    [Fact]
    public async Task A_refused_value_does_not_move_the_limit_into_a_field_that_the_server_ignores()
    {
        var server = new FakeServer(request => (int?)request["max_tokens"] > 8192
            ? FakeServer.Refuse("Invalid max_tokens value, the valid range of max_tokens is [1, 8192]")
            : FakeServer.Events(Answers.Chat("""{"content":"Fine."}""")));
        using var client = server.CreateClient();

        await Should.ThrowAsync<Exception>(() => client.GetStreamingResponseAsync("Hi", new ChatOptions { MaxOutputTokens = 50_000 }).ToChatResponseAsync());
        await client.GetStreamingResponseAsync("Hi", new ChatOptions { MaxOutputTokens = 100 }).ToChatResponseAsync();

        ((int?)server.Requests[^1]["max_tokens"]).ShouldBe(100);
    }

    [Fact]
    public async Task A_server_that_refuses_to_report_usage_is_not_asked_for_it_again()
    {
        var server = new FakeServer(request => request.ContainsKey("stream_options")
            ? FakeServer.Reply(422, """{"detail":[{"type":"extra_forbidden","loc":["body","stream_options"]}]}""")
            : FakeServer.Events(Answers.Chat("""{"content":"Fine."}""")));
        using var client = server.CreateClient();

        for (var time = 0; time < 2; time++) (await client.GetStreamingResponseAsync("Hi").ToChatResponseAsync()).Text.ShouldBe("Fine.");

        server.Requests.Count.ShouldBe(3);
    }

    [Theory]
    [InlineData("/v1/models", """{"data":[{"id":"large","max_model_len":1},{"id":"small","max_model_len":8192}]}""", 8192)]
    [InlineData("/props", """{"default_generation_settings":{"n_ctx":2048}}""", 2048)]
    [InlineData("/api/v0/models", """{"data":[{"id":"small","max_context_length":32768,"loaded_context_length":4000}]}""", 4000)]
    [InlineData("/api/ps", """{"models":[{"name":"small:latest","context_length":16384}]}""", 16384)]
    [InlineData("/v1/models", """[{"id":"small","context_length":8192}]""", 8192)]
    [InlineData("/v1/models", """{"data":["small"]}""", null)]
    [InlineData("/props", """{"default_generation_settings":{"n_ctx":0}}""", null)]
    [InlineData("/props", "\"Welcome\"", null)]
    [InlineData("/elsewhere", "{}", null)]
    public async Task The_server_reports_the_size_of_the_context(string path, string answer, int? tokens)
    {
        using var client = new FakeServer(_ => throw new NotSupportedException()) { Pages = { [path] = () => answer } }.CreateClient();

        (await client.GetService<ContextWindow>()!.GetAsync(default)).ShouldBe(tokens);
    }

    [Fact]
    public async Task Ollama_reports_the_size_of_the_context_once_the_model_is_loaded()
    {
        var isLoaded = false;
        var server = new FakeServer(_ => throw new NotSupportedException())
        {
            Pages =
            {
                ["/api/ps"] = () => isLoaded ? """{"models":[{"name":"small:latest","context_length":4096}]}""" : """{"models":[]}""",
                ["/api/generate"] = () => $$"""{"done":{{(isLoaded = true).ToString().ToLowerInvariant()}}}""",
            },
        };
        using var client = server.CreateClient();

        (await client.GetService<ContextWindow>()!.GetAsync(default)).ShouldBe(4096);
    }

    [Theory]
    [InlineData("This model's maximum context length is 8192 tokens. However, your messages resulted in 9000 tokens.", 8192)]
    [InlineData("prompt is too long: 214850 tokens > 200000 maximum", 200000)]
    [InlineData("This model's maximum prompt length is 131072 but the request contains 537812 tokens.", 131072)]
    [InlineData("the request exceeds the available context size", null)]
    [InlineData("Prompt contains 40000 tokens and 0 draft tokens, too large for model with 32768 maximum context length", 32768)]
    [InlineData("The input token count (1200000) exceeds the maximum number of tokens allowed (1048576).", 1048576)]
    public async Task A_refusal_says_that_the_text_is_too_long(string refusal, int? tokens)
    {
        using var client = new FakeServer(_ => FakeServer.Reply(400, $"[{{\"error\":{{\"code\":400,\"message\":\"{refusal}\"}}}}]")).CreateClient();

        var error = await Should.ThrowAsync<Exception>(() => client.GetResponseAsync("Hi"));

        (Refusal.Of(error)!.Kind, Refusal.Of(error)!.ContextTokens).ShouldBe((RefusalKind.TooLong, tokens));
    }
}
