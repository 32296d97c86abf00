using System.ClientModel;
using System.ClientModel.Primitives;
using System.Text.Json.Nodes;
using AgentNet.AI.Metering;
using AgentNet.Models.Servers;
using Microsoft.Extensions.AI;
using OpenAI;

namespace AgentNet.ReadyAgents.Tests.Models.Servers;

/// <summary>What is counted for the places in which servers of chat completions report their usage, and how Claude's cache is asked for there.</summary>
public sealed class ChatUsageTests
{
    private const string Tokens = """ "prompt_tokens":100,"completion_tokens":10,"total_tokens":110 """;

    [Theory]
    [InlineData($$"""{{Tokens}},"prompt_tokens_details":{"cached_tokens":20,"cache_write_tokens":70}""", 20, 70, 0)]
    [InlineData($$"""{{Tokens}},"cache_read_input_tokens":20,"cache_creation_input_tokens":70""", 20, 70, 0)]
    [InlineData($$"""{{Tokens}},"cached_tokens":20""", 20, 0, 0)]
    [InlineData($$"""{{Tokens}},"server_tool_use_details":{"web_search_requests":2}""", 0, 0, 2)]
    [InlineData($$"""{{Tokens}},"search_context_size":"low" """, 0, 0, 1)]
    public async Task Every_client_counts_the_cache_and_the_searches(string usage, int cached, int written, int searches)
    {
        var server = new FakeServer(request => request["stream"] is null
            ? FakeServer.Reply(200, Answer("message", $"\"usage\":{{{usage}}}"))
            : FakeServer.Stream(Answer("delta", $"\"usage\":{{{usage}}}"), "[DONE]"));
        var settings = new OpenAIClientOptions { Endpoint = new("http://localhost/v1"), Transport = new HttpClientPipelineTransport(new HttpClient(server)) };
        IChatClient[] clients =
        [
            server.CreateClient(),
            server.CreateClient("https://api.openai.com/v1", protocol: "chat-completions"),
            new OpenAIClient(new ApiKeyCredential("none"), settings).GetChatClient("small").AsIChatClient(),
        ];

        var expected = new UsageCounts(100, 10, cached, written, Searches: searches);
        foreach (var client in clients)
        {
            (await CountStreamAsync(client)).ShouldBe(expected);
            Count(ProviderUsage.Split(await client.GetResponseAsync("Hi"))).ShouldBe(expected);
        }
    }

    [Theory]
    [InlineData($$$"""{"choices":[{"delta":{"content":"Hi"},"finish_reason":"stop"}],"x_groq":{"usage":{ {{{Tokens}}} } } }""")]
    [InlineData($$$"""{"choices":[{"delta":{"content":"Hi"},"finish_reason":"stop","usage":{ {{{Tokens}}} }}]}""")]
    public async Task The_usage_may_be_in_another_place(string last) =>
        (await CountStreamAsync(FakeServer.Streaming(last, "[DONE]").CreateClient())).ShouldBe(new UsageCounts(100, 10));

    [Theory]
    [InlineData("anthropic/claude-large", "support@ada", "Be brief.|Second|Third")]
    [InlineData("anthropic/claude-large", null, "Be brief.")]
    [InlineData("qwen/large", "support@ada", "")]
    public async Task Claude_gets_marks_through_a_gateway(string model, string? conversation, string marked)
    {
        var server = new FakeServer(_ => FakeServer.Events(Answers.Chat("""{"content":"Hi"}""")));
        using var client = new PromptCache(server.CreateClient("https://openrouter.ai/api/v1", model), conversation) { MarksForGateways = true };
        var messages = ((string[])["First", "One", "Second", "Two", "Third"])
            .Select((text, index) => new ChatMessage(index % 2 == 0 ? ChatRole.User : ChatRole.Assistant, text));

        await client.GetStreamingResponseAsync(messages, new() { Instructions = "Be brief." }).ToChatResponseAsync();

        var request = server.Requests.Single();
        var parts = request["messages"]!.AsArray().SelectMany(message => message!["content"] as JsonArray ?? []);
        string.Join('|', parts.Where(part => part!["cache_control"] is not null).Select(part => part!["text"])).ShouldBe(marked);
        request.ToJsonString().ShouldNotContain("agentnet_");
    }

    private static string Answer(string field, string usage) =>
        $$"""{"id":"1","created":1,"model":"m","choices":[{"index":0,"{{field}}":{"role":"assistant","content":"Hi"},"finish_reason":"stop"}],{{usage}} }""";

    private static async Task<UsageCounts> CountStreamAsync(IChatClient client)
    {
        List<ChatResponseUpdate> updates = [];
        await foreach (var update in client.GetStreamingResponseAsync("Hi")) updates.Add(update);
        return Count(updates);
    }

    private static UsageCounts Count(IEnumerable<ChatResponseUpdate> updates)
    {
        var usage = new RequestUsage(repeatsTotals: true);
        foreach (var update in updates) usage.Note(update);
        return usage.Counts;
    }
}
