using System.Text.Json.Nodes;

namespace AgentNet.Gateway.Tests.Chats;

/// <summary>A whole response, in any protocol.</summary>
internal sealed record ChatResult(int Status, string Body, string? ErrorHeader)
{
    public JsonNode Json => JsonNode.Parse(Body)!;

    public List<JsonNode> Events =>
        [.. Body.Split('\n').Where(line => line.StartsWith("data: {", StringComparison.Ordinal)).Select(line => JsonNode.Parse(line[6..])!)];

    /// <summary>All pieces of text that were streamed.</summary>
    public string Text => string.Concat(Events.Select(one => $"{one["type"]}" is "TEXT_MESSAGE_CONTENT" or "text-delta"
        ? $"{one["delta"]}"
        : $"{one["choices"]?[0]?["delta"]?["content"]}"));

    /// <summary>The status and the code, such as "404 unknown-exchange".</summary>
    public string Refusal => $"{Status} {ErrorHeader ?? $"{Json["code"] ?? Json["error"]?["code"]}"}";

    public static async Task<ChatResult> ReadAsync(HttpResponseMessage response) => new(
        (int)response.StatusCode,
        await response.Content.ReadAsStringAsync().WaitAsync(TimeSpan.FromMinutes(1)),
        response.Headers.TryGetValues("AgentNet-Error", out var codes) ? codes.Single() : null);

    public JsonNode Event(string type) => Events.Last(one => $"{one["type"]}" == type);
}
