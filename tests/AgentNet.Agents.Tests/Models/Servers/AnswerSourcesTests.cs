using AgentNet.AI.Exchanges;
using Microsoft.Extensions.AI;

namespace AgentNet.ReadyAgents.Tests.Models.Servers;

/// <summary>Tests answers in Perplexity's form: with a delta beside the message, and with sources beside the choices.</summary>
public sealed class AnswerSourcesTests
{
    private const string Addresses = """ "citations":["https://example.com/a","https://example.com/b"] """;
    private const string Results = """ "search_results":[{"url":"https://example.com/a"},{"title":"B","url":"https://example.com/b"}] """;

    [Theory]
    [InlineData($"{Addresses},{Results}", true)]
    [InlineData($"{Addresses},{Results}", false)]
    [InlineData(Results, false)]
    public async Task An_answer_in_one_piece_has_its_message_and_its_sources_in_order(string sources, bool isStreamed)
    {
        var server = new FakeServer(_ => FakeServer.Reply(200, Part(sources, "", "It is 42.[2]", "\"stop\"")));

        var answer = await new Conversation().ContinueAsync(server.CreateClient(), isStreamed);

        answer.Text.ShouldBe("It is 42.[2]");
        SourcesOf(answer).ShouldBe(["https://example.com/a ", "https://example.com/b B"]);
    }

    [Fact]
    public async Task A_stream_that_repeats_its_text_and_sources_has_each_once()
    {
        var server = FakeServer.Streaming(
            Part(Addresses, "It is", "It is", "null"), Part(Addresses, " 42.", "It is 42.", "null"), Part(Addresses, "", "It is 42.", "\"stop\""), "[DONE]");

        var answer = await new Conversation().ContinueAsync(server.CreateClient());

        answer.Text.ShouldBe("It is 42.");
        SourcesOf(answer).ShouldBe(["https://example.com/a ", "https://example.com/b "]);
    }

    private static IEnumerable<string> SourcesOf(ChatResponse answer) => answer.Messages.SelectMany(Citations.Of).Select(cited => $"{cited.Url} {cited.Title}");

    private static string Part(string sources, string delta, string message, string reason) =>
        $$"""{"id":"1",{{sources}},"choices":[{"index":0,"delta":{"content":"{{delta}}"},"message":{"content":"{{message}}"},"finish_reason":{{reason}}}]}""";
}
