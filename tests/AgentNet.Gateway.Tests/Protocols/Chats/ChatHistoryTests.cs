using System.Text;
using System.Text.Json.Nodes;
using AgentNet.Gateway.Protocols.Chats;
using static AgentNet.Gateway.Tests.Chats.ChatPage;

namespace AgentNet.Gateway.Tests.Chats;

/// <summary>Clients send their whole history with each message. The chat /small keeps 50,000 bytes, and skips 500,000 more.</summary>
[Collection(nameof(ChatApplication))]
public sealed class ChatHistoryTests(ChatApplication app)
{
    public static TheoryData<string> Protocols => [AgUi, AiSdk, ChatPage.OpenAI];

    [Theory]
    [MemberData(nameof(Protocols))]
    public async Task Earlier_files_do_not_count_even_if_they_were_refused(string protocol)
    {
        var page = app.Open("/small");
        var history = new List<JsonNode>();

        (await SendAsync(30_000)).Text.ShouldBe("Message 1:  [image/png, 30000 bytes]");
        (await SendAsync(30_001)).Text.ShouldBe("Message 2:  [image/png, 30001 bytes]");
        var refused = await SendAsync(100_000);
        refused.Refusal.ShouldBe("413 message-too-large");
        refused.Body.ShouldContain("Send fewer or smaller files");
        (await SendAsync(30_002)).Text.ShouldBe("Message 3:  [image/png, 30002 bytes]");

        Task<ChatResult> SendAsync(int size)
        {
            var body = page.BodyWithFile(protocol, PictureOf(size), id: $"m{size}");
            history.Add(body["messages"]![0]!);
            body["messages"] = new JsonArray([.. history.Select(message => message.DeepClone())]);
            return page.PostAsync(protocol, body);
        }
    }

    [Theory]
    [MemberData(nameof(Protocols))]
    public async Task A_history_beyond_the_limits_is_refused_with_what_to_do(string protocol)
    {
        var page = app.Open("/small");
        JsonNode[][] histories =
        [
            [page.BodyWithFile(protocol, PictureOf(420_000))["messages"]![0]!.DeepClone()],
            [.. Enumerable.Range(0, 30).Select(number => MessageOf("user", new string('x', 1000), $"{number}"))],
        ];
        foreach (var history in histories)
        {
            var body = page.BodyOf("Hello");
            body["messages"] = new JsonArray([.. history, MessageOf("user", "Hello", "last")]);

            var refused = await page.PostAsync(protocol, body);

            refused.Refusal.ShouldBe("413 message-too-large");
            refused.Body.ShouldContain("Reload the page");
        }
    }

    [Fact]
    public async Task A_snapshot_of_AG_UI_links_to_the_files_that_were_skipped()
    {
        var page = app.Open("/small");
        var body = page.BodyWithFile(AgUi, PictureOf(3000));
        await page.PostAsync(AgUi, body);
        body["messages"]!.AsArray().Add(MessageOf("user", "draw", "m2"));

        var snapshot = (await page.PostAsync(AgUi, body)).Event("MESSAGES_SNAPSHOT");

        var link = $"{snapshot["messages"]![0]!["content"]![0]!["source"]!["value"]}";
        (await (page with { Prefix = "" }).CallAsync(HttpMethod.Get, link[1..])).Body.Length.ShouldBe(3000);
    }

    [Theory]
    [InlineData(1, 100_000)]
    [InlineData(7, 100_000)]
    [InlineData(100_000, 100_000)]
    [InlineData(1, 7000)]
    [InlineData(501, 7000)]
    public void Only_earlier_files_are_emptied_wherever_the_bytes_are_split(int chunkSize, int maxSize)
    {
        const string request = """
            { "state": { "messages": [] }, "messages": [
              { "id": "a\"}]{\\", "parts": [{ "url": "OLD" }, { "text": "LONG" }, { "source": { "value": "OLD" } }, { "data": "OLD" }, { "url": "OLD" }] },
              { "parts": [{ "url": "/link" }, { "file": { "file_data": "OLD" } }] },
              { "parts": [{ "url": "LONG" }] }], "other": [{ "parts": [{ "url": "LONG" }] }, {}] }
            """;
        var filler = $@"{new string('x', 1800)}\/\""\\";
        var body = new TrimmedBody(maxSize);

        foreach (var chunk in Encoding.UTF8.GetBytes(request.Replace("OLD", filler).Replace("LONG", filler)).Chunk(chunkSize)) body.Add(chunk);

        Encoding.UTF8.GetString(body.ToMemory().Span).ShouldBe(request.Replace("OLD", "").Replace("LONG", filler));
    }

    private static string PictureOf(int size) => $"data:image/png;base64,{Convert.ToBase64String(new byte[size])}";
}
