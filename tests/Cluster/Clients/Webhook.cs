using System.Text.Json.Nodes;
using ClusterTests.Nodes;
using Support;

namespace ClusterTests.Clients;

/// <summary>A client of A2A that receives push notifications about its task.</summary>
internal sealed class Webhook(WebApplication app) : IAsyncDisposable
{
    public string Url => app.Urls.First();

    /// <summary>The last state of the task that it was notified of.</summary>
    public string? LastState { get; private set; }

    public static async Task<Webhook> StartAsync()
    {
        var builder = WebApplication.CreateBuilder(["--urls", $"http://127.0.0.1:{Ports.Take()}"]);
        builder.Logging.ClearProviders();
        var app = builder.Build();
        var hook = new Webhook(app);
        app.MapPost("/", (JsonObject update) => hook.LastState = (update["task"] ?? update["statusUpdate"])?["status"]?["state"]?.ToString() ?? hook.LastState);
        await app.StartAsync();
        return hook;
    }

    public ValueTask DisposeAsync() => app.DisposeAsync();
}
