using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace AgentNet.ReadyAgents.Tests.Models;

/// <summary>
/// A server with OpenAI's protocol. A test sets its answers in order, and the last one is repeated.
/// </summary>
internal sealed class ModelServer : IAsyncDisposable
{
    // The usage that the server reports for each answer.
    public const int InputTokens = 100;
    public const int OutputTokens = 300;

    private readonly WebApplication _server;
    private readonly ConcurrentQueue<JsonNode> _requests = [];
    private Func<HttpContext, Task>[] _answers = [Say("Fine.")];
    private int _answered;

    /// <param name="path">The only protocol that the server has.</param>
    public ModelServer(string path = "chat/completions")
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        _server = builder.Build();
        _server.Urls.Add("http://127.0.0.1:0");
        _server.MapPost($"/v1/{path}", async http =>
        {
            var request = (await JsonNode.ParseAsync(http.Request.Body))!;
            http.Features.Set(request);
            _requests.Enqueue(request);
            var answers = _answers;
            await answers[Math.Min(Interlocked.Increment(ref _answered), answers.Length) - 1](http);
        });
        _server.Start();
    }

    public string Url => $"{_server.Urls.Single()}/v1";

    /// <summary>The last request, with a line for each message.</summary>
    public IEnumerable<string> LastRequest => _requests.Last()["messages"]!.AsArray().Select(message => $"{message!["role"]}: {message["content"]}");

    /// <summary>The names of the functions that the last request offers to the model.</summary>
    public IEnumerable<string> LastFunctions => (_requests.Last()["tools"]?.AsArray() ?? []).Select(tool => $"{tool!["function"]!["name"]}");

    public JsonNode LastBody => _requests.Last();

    public int RequestCount => _answered;

    public void Answer(params Func<HttpContext, Task>[] answers) => (_answers, _answered) = (answers, 0);

    public static Func<HttpContext, Task> Say(params string[] words) => async http =>
    {
        foreach (var word in words) await SendAsync(http, new JsonObject { ["content"] = word });
        await FinishAsync(http, "stop");
    };

    public static Func<HttpContext, Task> Call(string function, object arguments, string text = "") => CallWith(function, JsonSerializer.Serialize(arguments), text);

    /// <summary>Calls a function with any arguments, even if they are not JSON.</summary>
    public static Func<HttpContext, Task> CallWith(string function, string arguments, string text = "", string id = "call-1") => async http =>
    {
        if (text != "") await SendAsync(http, new JsonObject { ["content"] = text });
        var call = new { index = 0, id, type = "function", function = new { name = function, arguments } };
        await SendAsync(http, new JsonObject { ["tool_calls"] = new JsonArray(JsonSerializer.SerializeToNode(call)) });
        await FinishAsync(http, "tool_calls");
    };

    /// <summary>Refuses a request with a message that repeats the key, as real servers do.</summary>
    public static Func<HttpContext, Task> Refuse(int status, int retryAfter = 0) => http =>
    {
        http.Response.StatusCode = status;
        http.Response.Headers["Retry-After"] = $"{retryAfter}";
        return http.Response.WriteAsJsonAsync(new { error = new { message = $"No good: {http.Request.Headers.Authorization}", code = "refused" } });
    };

    /// <summary>Answers with an error, or with the events of a stream.</summary>
    public static Func<HttpContext, Task> Reply(int status, string body) => http =>
    {
        http.Response.StatusCode = status;
        http.Response.ContentType = status == 200 ? "text/event-stream" : "application/json";
        return http.Response.WriteAsync(body);
    };

    public static Task RefuseAsTooLong(HttpContext http)
    {
        http.Response.StatusCode = 400;
        return http.Response.WriteAsJsonAsync(new { error = new { message = "Your input exceeds the context window of this model.", code = "context_length_exceeded" } });
    }

    public static Task Hang(HttpContext http) => Task.Delay(Timeout.Infinite, http.RequestAborted);

    /// <summary>Ends the connection normally, but in the middle of the answer.</summary>
    public static Task BreakOff(HttpContext http) => SendAsync(http, new JsonObject { ["content"] = "Half of" });

    public static Task Babble(HttpContext http) => http.Response.WriteAsync("data: {\"choices\": [{]\n\n");

    public static Func<HttpContext, Task> SayTooMuch(string half) => async http =>
    {
        await SendAsync(http, new JsonObject { ["content"] = half });
        await FinishAsync(http, "length");
    };

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    private static async Task FinishAsync(HttpContext http, string reason)
    {
        await SendAsync(http, [], reason);
        var usage = new { prompt_tokens = InputTokens, completion_tokens = OutputTokens, total_tokens = InputTokens + OutputTokens };
        await http.Response.WriteAsync($"data: {JsonSerializer.Serialize(new { id = "answer", @object = "chat.completion.chunk", created = 1, model = "small", choices = Array.Empty<int>(), usage })}\n\n");
        await http.Response.WriteAsync("data: [DONE]\n\n");
    }

    public static async Task SendAsync(HttpContext http, JsonObject delta, string? finishReason = null)
    {
        var chunk = new { id = "answer", @object = "chat.completion.chunk", created = 1, model = "small", choices = new[] { new { index = 0, delta, finish_reason = finishReason } } };
        if (!http.Response.HasStarted) http.Response.ContentType = "text/event-stream";
        await http.Response.WriteAsync($"data: {JsonSerializer.Serialize(chunk)}\n\n");
        await http.Response.Body.FlushAsync();
    }
}
