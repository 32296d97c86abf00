using System.Net.Http.Json;
using System.Net.ServerSentEvents;
using System.Text.Json.Nodes;

namespace AgentNet.Gateway.Tests.Chats;

/// <summary>The page of one person with one thread.</summary>
internal sealed record ChatPage(string Url, string Prefix, string? User, string Thread)
{
    public const string AgUi = "ag-ui";
    public const string AiSdk = "ai-sdk";
    public const string OpenAI = "openai/v1/chat/completions";

    private static readonly HttpClient Http = new() { Timeout = TimeSpan.FromMinutes(1) };

    public Dictionary<string, string> Headers { get; init; } = [];

    public static string NewKey() => Guid.NewGuid().ToString("N");

    /// <summary>Returns a request with one text, which all three protocols can read.</summary>
    public JsonObject BodyOf(string text, string id = "m1") => new()
    {
        ["threadId"] = Thread,
        ["runId"] = "run",
        ["id"] = Thread,
        ["metadata"] = new JsonObject { ["thread"] = Thread },
        ["stream"] = true,
        ["messages"] = new JsonArray(MessageOf("user", text, id)),
    };

    public static JsonObject MessageOf(string role, string text, string id) =>
        new() { ["id"] = id, ["role"] = role, ["content"] = text, ["parts"] = new JsonArray(new JsonObject { ["type"] = "text", ["text"] = text }) };

    /// <summary>Returns a request with a file, in the form of one protocol.</summary>
    public JsonObject BodyWithFile(string protocol, string url, string mediaType = "image/png", string id = "m1")
    {
        object part = protocol switch
        {
            AgUi => new { type = "image", source = new { type = "url", value = url, mimeType = mediaType } },
            AiSdk => new { type = "file", url, mediaType, filename = "photo.png" },
            _ => new { type = "image_url", image_url = new { url } },
        };
        var body = BodyOf("", id);
        body["messages"]![0]![protocol == AiSdk ? "parts" : "content"] = System.Text.Json.JsonSerializer.SerializeToNode(new[] { part });
        return body;
    }

    /// <summary>Returns when the headers of the response have arrived.</summary>
    public async Task<HttpResponseMessage> SendAsync(HttpMethod method, string path, object? body = null)
    {
        using var request = new HttpRequestMessage(method, $"{Url}{Prefix}/{path}");
        if (body is not null) request.Content = body as HttpContent ?? JsonContent.Create(body);
        if (User is not null) request.Headers.Add("X-User", User);
        foreach (var (name, value) in Headers) request.Headers.Add(name, value);
        return await Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
    }

    public async Task<ChatResult> CallAsync(HttpMethod method, string path, object? body = null)
    {
        using var response = await SendAsync(method, path, body);
        return await ChatResult.ReadAsync(response);
    }

    public Task<ChatResult> PostAsync(string path, object body) => CallAsync(HttpMethod.Post, path, body);

    public Task<ChatResult> SayAsync(string text, string id = "m1", string protocol = AiSdk) => PostAsync(protocol, BodyOf(text, id));

    public Task<ChatResult> GetAsync(string path = "") => CallAsync(HttpMethod.Get, $"threads/{Thread}{path}");

    public async Task<JsonArray> GetExchangesAsync() => (await GetAsync()).Json["exchanges"]!.AsArray();

    /// <summary>Sends a message, and closes the connection when the stream contains a text.</summary>
    public async Task<string> SayUntilAsync(string text, string expected, string id = "m1")
    {
        using var response = await SendAsync(HttpMethod.Post, AiSdk, BodyOf(text, id));
        using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        string? exchange = null;
        await foreach (var item in SseParser.Create(await response.Content.ReadAsStreamAsync()).EnumerateAsync(timeout.Token))
        {
            exchange ??= $"{JsonNode.Parse(item.Data)!["messageId"]}";
            if (item.Data.Contains(expected, StringComparison.Ordinal)) return exchange;
        }

        throw new InvalidOperationException($"The stream has ended without '{expected}'.");
    }
}
