using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Hosting;

namespace AgentNet.Cli.Tests;

/// <summary>A model with chat completions and the protocols of Anthropic and Gemini. It calls find_order if that is offered, and then names Lisbon.</summary>
internal sealed class ProviderServer : IAsyncDisposable
{
    private static readonly string[] Words = ["It is ", "in Lisbon."];

    private readonly WebApplication _server = WebApplication.CreateSlimBuilder(["--urls", "http://127.0.0.1:0", "--Logging:LogLevel:Default", "None"]).Build();

    public ProviderServer()
    {
        _server.Run(AnswerAsync);
        _server.Start();
    }

    public string Url => _server.Urls.Single();

    public ConcurrentQueue<(string Path, Dictionary<string, string> Headers, JsonObject Body)> Requests { get; } = [];

    public Func<JsonObject, (int Status, string Message)?> Refuse { get; set; } = _ => null;

    public bool CallsTools { get; set; } = true;

    /// <summary>Whether a stream stops after its first event, and stays open.</summary>
    public bool Stalls { get; set; }

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    private static IEnumerable<object> OfChat(bool calls, bool isStreamed)
    {
        var usage = new { prompt_tokens = 100, completion_tokens = 20, total_tokens = 120 };
        var call = new { index = 0, id = "call_1", type = "function", function = new { name = "find_order", arguments = """{"order":"4711"}""" } };
        if (!isStreamed) return [Chunk(new { index = 0, message = new { role = "assistant", content = string.Concat(Words) }, finish_reason = "stop" }, usage)];

        IEnumerable<object> deltas = calls ? [new { tool_calls = new[] { call } }] : Words.Select(content => new { content });
        var end = new { index = 0, delta = new { }, finish_reason = calls ? "tool_calls" : "stop" };
        return [.. deltas.Select(delta => Chunk(new { index = 0, delta })), Chunk(end, usage)];

        static object Chunk(object choice, object? usage = null) => new { id = "a1", created = 1, model = "small", choices = new[] { choice }, usage };
    }

    private static IEnumerable<object> OfAnthropic(bool calls)
    {
        var usage = new { input_tokens = 100, output_tokens = 1 };
        var message = new { id = "m1", type = "message", role = "assistant", model = "small", content = Array.Empty<int>(), usage };
        object block = calls ? new { type = "tool_use", id = "toolu_1", name = "find_order", input = new { } } : new { type = "text", text = "" };
        IEnumerable<object> deltas = calls
            ? [new { type = "input_json_delta", partial_json = """{"order":"4711"}""" }]
            : Words.Select(text => new { type = "text_delta", text });
        return
        [
            new { type = "message_start", message },
            new { type = "content_block_start", index = 0, content_block = block },
            .. deltas.Select(delta => new { type = "content_block_delta", index = 0, delta }),
            new { type = "content_block_stop", index = 0 },
            new { type = "message_delta", delta = new { stop_reason = calls ? "tool_use" : "end_turn" }, usage = usage with { output_tokens = 20 } },
            new { type = "message_stop" },
        ];
    }

    /// <summary>As those of Gemini 2.5, the call has no id.</summary>
    private static IEnumerable<object> OfGemini(bool calls, bool isStreamed)
    {
        object[] parts = calls
            ? [new { functionCall = new { name = "find_order", args = new { order = "4711" } } }]
            : [.. (isStreamed ? Words : [string.Concat(Words)]).Select(text => new { text })];
        return parts.Select(part => new
        {
            candidates = new[] { new { content = new { role = "model", parts = new[] { part } }, finishReason = part == parts[^1] ? "STOP" : null } },
            usageMetadata = part == parts[^1] ? new { promptTokenCount = 100, candidatesTokenCount = 20, totalTokenCount = 120 } : null,
        });
    }

    private async Task AnswerAsync(HttpContext http)
    {
        var path = http.Request.Path.Value!;
        var body = http.Request.Method == "POST" ? (await JsonNode.ParseAsync(http.Request.Body))!.AsObject() : [];
        Requests.Enqueue((path, http.Request.Headers.ToDictionary(header => header.Key, header => $"{header.Value}"), body));
        if (http.Request.Method != "POST")
        {
            http.Response.StatusCode = path.Contains("/models") ? 200 : 404;
            await http.Response.WriteAsJsonAsync(new { id = "small" });
            return;
        }

        if (Refuse(body) is var (status, message))
        {
            http.Response.StatusCode = status;
            if (status == 429) http.Response.Headers.RetryAfter = "30";
            await http.Response.WriteAsJsonAsync(new { error = new { message } });
            return;
        }

        var calls = CallsTools && body["tools"] is JsonArray { Count: > 0 } && !$"{body}".Contains("Lisbon");
        var isStreamed = $"{body["stream"]}" == "true" || path.Contains(":stream");
        var events = path.EndsWith("/messages") ? OfAnthropic(calls) : path.Contains(':') ? OfGemini(calls, isStreamed) : OfChat(calls, isStreamed);
        http.Response.ContentType = isStreamed ? "text/event-stream" : "application/json";
        foreach (var data in events.Select(one => JsonSerializer.SerializeToNode(one)!))
        {
            var name = data["type"] is { } type ? $"event: {type}\n" : "";
            await http.Response.WriteAsync(isStreamed ? $"{name}data: {data.ToJsonString()}\n\n" : data.ToJsonString());
            if (isStreamed && Stalls) await Task.Delay(Timeout.Infinite, http.RequestAborted);
        }

        if (isStreamed && path.EndsWith("/completions")) await http.Response.WriteAsync("data: [DONE]\n\n");
    }
}
