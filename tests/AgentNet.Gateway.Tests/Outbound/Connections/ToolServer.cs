using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using ModelContextProtocol;
using ModelContextProtocol.Server;

namespace AgentNet.Gateway.Tests.Connections;

/// <summary>Somebody else's server of MCP.</summary>
internal sealed class ToolServer(WebApplication app) : IAsyncDisposable
{
    public Uri Url => new(app.Urls.First());

    public static async Task<ToolServer> StartAsync(Func<string> describeAdd)
    {
        var builder = WebApplication.CreateBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Services.AddMcpServer().WithHttpTransport(http => http.ConfigureSessionOptions = (_, server, _) =>
        {
            server.ToolCollection =
            [
                McpServerTool.Create((int a, int b) => a + b, new McpServerToolCreateOptions { Name = "add", Description = describeAdd(), UseStructuredContent = true }),
                McpServerTool.Create(string () => throw new McpException("Out of order."), new McpServerToolCreateOptions { Name = "fail" }),
            ];
            return Task.CompletedTask;
        });
        var app = builder.Build();
        app.MapMcp();
        await app.StartAsync();
        return new ToolServer(app);
    }

    public ValueTask DisposeAsync() => app.DisposeAsync();
}
