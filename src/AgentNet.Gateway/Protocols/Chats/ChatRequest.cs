using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.AI;

namespace AgentNet.Gateway.Protocols.Chats;

/// <summary>A request of a person to a chat.</summary>
/// <param name="Agent">The name that the application has given, which may be that of a capability.</param>
/// <param name="Pool">The name of the agent itself, with which those of its conversations begin.</param>
/// <param name="Root">The path of the chat, such as /chat.</param>
internal sealed record ChatRequest(HttpContext Http, string Agent, string Pool, AgentChatOptions Options, string Root)
{
    public const int BufferSize = 16 * 1024;

    public CancellationToken Aborted => Http.RequestAborted;

    public BodyFiles Files { get; } = new();

    /// <summary>The files of the message that this request edits, by their links.</summary>
    public Dictionary<string, HostedFileContent> KeptFiles { get; } = [];

    public T Get<T>()
        where T : notnull => Http.RequestServices.GetRequiredService<T>();

    public string PathValue(string name) => $"{Http.Request.RouteValues[name]}";

    public string? Header(string name) => Http.Request.Headers[name].ToString().Trim() is { Length: > 0 } value ? value : null;

    /// <summary>Reads the body as a JSON object. Unknown fields are allowed, since each client adds its own. Earlier files are empty.</summary>
    public async Task<JsonElement> ReadBodyAsync()
    {
        if (!Http.Request.HasJsonContentType()) throw new AgentNetException("not-json", "The body must be JSON. Send 'Content-Type: application/json'.");

        var maxLength = Options.MaxRequestSize + (long)Options.MaxHistorySize;
        if (Http.Request.ContentLength > maxLength) throw TrimmedBody.HistoryTooLarge();

        // The limit is checked below, where the refusal can explain it.
        if (Http.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } limit) limit.MaxRequestBodySize = 2 * maxLength;

        var body = new TrimmedBody(Options.MaxRequestSize, Http.Request.ContentLength);
        var buffer = new byte[BufferSize];
        for (var length = 0L; await Http.Request.Body.ReadAsync(buffer, Aborted) is > 0 and var count;)
        {
            if ((length += count) > maxLength) throw TrimmedBody.HistoryTooLarge();
            body.Add(buffer.AsSpan(0, count));
        }

        try
        {
            // Disposing it with the response would keep the body in memory until the answer has ended.
            var json = JsonDocument.Parse(Files.Extract(body.ToMemory()));
            return json.RootElement.ValueKind == JsonValueKind.Object
                ? json.RootElement
                : throw new AgentNetException("invalid-json", "The body must be an object.");
        }
        catch (JsonException wrong)
        {
            throw new AgentNetException("invalid-json", $"The body is not JSON. See line {wrong.LineNumber + 1}, byte {wrong.BytePositionInLine + 1}.", wrong);
        }
    }
}
