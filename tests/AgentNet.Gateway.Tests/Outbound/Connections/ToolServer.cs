using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using ModelContextProtocol;
using ModelContextProtocol.Protocol;
using ModelContextProtocol.Server;

namespace AgentNet.Gateway.Tests.Connections;

/// <summary>Somebody else's server of MCP.</summary>
internal sealed class ToolServer(WebApplication app) : IAsyncDisposable
{
    public Uri Url => new(app.Urls.First());

    /// <summary>Whether it answers all requests with 401.</summary>
    public bool HasKeyExpired { get; set; }

    /// <summary>Whether it has refused the request for an agent card, with which a connection begins.</summary>
    public bool HasRefusedProbe { get; private set; }

    /// <summary>It answers no request until this task has ended.</summary>
    public Task Starting { get; set; } = Task.CompletedTask;

    public static async Task<ToolServer> StartAsync(Func<string> describeAdd, bool hasFiles = false, Func<Task>? whileAdding = null)
    {
        var builder = WebApplication.CreateBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Services.AddMcpServer().WithHttpTransport(http => http.ConfigureSessionOptions = (_, server, _) =>
        {
            server.ToolCollection =
            [
                McpServerTool.Create(AddAsync, new McpServerToolCreateOptions { Name = "add", Description = describeAdd(), UseStructuredContent = true }),
                McpServerTool.Create(string () => throw new McpException("Out of order."), new McpServerToolCreateOptions { Name = "fail" }),
                .. hasFiles ? CreateToolsWithFiles() : [],
            ];
            return Task.CompletedTask;
        });
        var app = builder.Build();
        var tools = new ToolServer(app);
        app.Use(async (http, next) =>
        {
            await tools.Starting.WaitAsync(http.RequestAborted);
            await next(http);
        });
        app.Use((http, next) =>
        {
            if (!tools.HasKeyExpired) return next(http);

            tools.HasRefusedProbe |= http.Request.Path.StartsWithSegments("/.well-known");
            http.Response.StatusCode = 401;
            http.Response.Headers.WWWAuthenticate = $"Bearer resource_metadata=\"{tools.Url}.well-known/oauth-protected-resource\"";
            return Task.CompletedTask;
        });
        app.MapMcp();
        await app.StartAsync();
        return tools;

        async Task<int> AddAsync(int a, int b)
        {
            if (whileAdding is not null) await whileAdding();
            return a + b;
        }
    }

    public ValueTask DisposeAsync() => app.DisposeAsync();

    private static McpServerTool[] CreateToolsWithFiles()
    {
        var chart = new CallToolResult
        {
            Content = [new TextContentBlock { Text = "Sales rose." }, ImageContentBlock.FromBytes(new byte[] { 1, 2, 3 }, "image/png")],
            StructuredContent = JsonElement.Parse("""{"total":7}"""),
        };
        var offer = new EmbeddedResourceBlock { Resource = BlobResourceContents.FromBytes("%PDF-1.7"u8.ToArray(), "file:///offer.pdf", "application/pdf") };
        var schema = JsonElement.Parse("""{"type":"object","required":["total"]}""");
        return
        [
            McpServerTool.Create(() => chart, new McpServerToolCreateOptions { Name = "chart", UseStructuredContent = true, OutputSchema = schema }),
            McpServerTool.Create(() => new CallToolResult { Content = [offer] }, new McpServerToolCreateOptions { Name = "offer" }),
        ];
    }
}
