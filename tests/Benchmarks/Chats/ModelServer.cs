using System.Diagnostics;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace Benchmarks;

/// <summary>A model with OpenAI's protocol. It calls the tool, and then streams its answer. Each token is the time at which it was sent.</summary>
internal sealed class ModelServer
{
    public const int Tokens = 300;

    private static readonly TimeSpan FirstTokenDelay = TimeSpan.FromMilliseconds(300);
    private static readonly TimeSpan TokenInterval = TimeSpan.FromSeconds(1.0 / 60);

    /// <summary>Whether it answers at once with a few tokens, which warms a node up sooner.</summary>
    public bool IsFast { get; set; }

    public async Task<WebApplication> StartAsync()
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        var app = builder.Build();
        app.Run(AnswerAsync);
        await app.StartAsync();
        return app;
    }

    private async Task AnswerAsync(HttpContext http)
    {
        using var request = await JsonDocument.ParseAsync(http.Request.Body);
        var hasResult = request.RootElement.GetProperty("messages").EnumerateArray().Last().GetProperty("role").ValueEquals("tool");
        var isFast = IsFast;
        if (!isFast) await Task.Delay(FirstTokenDelay);

        http.Response.ContentType = "text/event-stream";
        if (!hasResult)
        {
            var function = new { name = "look_up", arguments = """{"order":17}""" };
            await SendAsync(new { tool_calls = new[] { new { index = 0, id = $"call_{Guid.NewGuid():n}", type = "function", function } } });
        }

        var began = Stopwatch.GetTimestamp();
        for (var token = 0; hasResult && token < (isFast ? 10 : Tokens); token++)
        {
            if (!isFast && (token * TokenInterval) - Stopwatch.GetElapsedTime(began) is { Ticks: > 0 } left) await Task.Delay(left);
            await SendAsync(new { content = $"{Stopwatch.GetTimestamp()} " });
        }

        await SendAsync(new { }, hasResult ? "stop" : "tool_calls");
        await http.Response.WriteAsync("data: [DONE]\n\n");

        Task SendAsync(object delta, string? reason = null)
        {
            var choices = new[] { new { index = 0, delta, finish_reason = reason } };
            var chunk = new { id = "chat", @object = "chat.completion.chunk", created = 1, model = "stand-in", choices };
            return http.Response.WriteAsync($"data: {JsonSerializer.Serialize(chunk)}\n\n");
        }
    }
}
