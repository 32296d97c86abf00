using System.Text.Json.Nodes;
using System.Threading.Channels;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Logging;

namespace AgentNet.Gateway.Tests.A2A;

/// <summary>Takes notifications, but the first one only when it comes again.</summary>
internal sealed class PushReceiver(WebApplication app) : IAsyncDisposable
{
    private readonly Channel<(string Token, string Authorization, string TaskId)> _calls = Channel.CreateUnbounded<(string, string, string)>();
    private int _count;

    public string Url => $"{app.Urls.First()}/hook";

    public ChannelReader<(string Token, string Authorization, string TaskId)> Calls => _calls.Reader;

    public static async Task<PushReceiver> StartAsync()
    {
        var builder = WebApplication.CreateBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        var app = builder.Build();
        var receiver = new PushReceiver(app);
        app.MapPost("/hook", receiver.TakeAsync);
        await app.StartAsync();
        return receiver;
    }

    public ValueTask DisposeAsync() => app.DisposeAsync();

    private async Task<IResult> TakeAsync(HttpRequest request)
    {
        var content = await JsonNode.ParseAsync(request.Body);
        _calls.Writer.TryWrite(($"{request.Headers["X-A2A-Notification-Token"]}", $"{request.Headers.Authorization}", $"{content!["task"]?["id"]}"));
        return Interlocked.Increment(ref _count) == 1 ? Results.StatusCode(StatusCodes.Status503ServiceUnavailable) : Results.Ok();
    }
}
