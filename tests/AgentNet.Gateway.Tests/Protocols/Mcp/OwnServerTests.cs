using System.Collections.Concurrent;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using ModelContextProtocol;
using ModelContextProtocol.Client;
using ModelContextProtocol.Protocol;
using ModelContextProtocol.Server;

namespace AgentNet.Gateway.Tests.Mcp;

/// <summary>An application with an MCP server of its own, beside that of the node.</summary>
public sealed class OwnServerTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly ConcurrentQueue<string> _seen = [];

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Neither_server_has_the_tools_handlers_or_options_of_the_other(bool isAddedFirst)
    {
        var builder = TestHost.CreateWebBuilder(_folder.Path);
        if (isAddedFirst) AddOwnServer(builder.Services);
        builder.AddAgentNet(net => net.AddAgent("greeter", "greet", (string name) => $"Hello, {name}"));
        if (!isAddedFirst) AddOwnServer(builder.Services);
        await using var app = builder.Build();
        app.MapMcp("/mcp");
        app.MapAgentNet("/agents");
        await app.StartNodeAsync();
        await app.UntilReadyAsync();

        await using (var node = await ConnectAsync($"{app.Urls.First()}/agents/mcp"))
        {
            node.ServerInfo!.Name.ShouldBe("agentnet");
            node.ServerCapabilities.Prompts.ShouldBeNull();
            var tools = (await node.ListToolsAsync()).Select(tool => tool.Name).ToList();
            tools.ShouldContain("submit_task");
            tools.ShouldNotContain("price");
            TextOf(await node.CallToolAsync("greet", new Dictionary<string, object?> { ["input"] = "Ada" })).ShouldBe("Hello, Ada");
            TextOf(await node.CallToolAsync("find_capabilities")).ShouldContain("greet");
            _seen.ShouldBeEmpty();
        }

        await using (var own = await ConnectAsync($"{app.Urls.First()}/mcp"))
        {
            (own.ServerInfo!.Name, own.ServerInstructions).ShouldBe(("shop", null));
            (await own.ListToolsAsync()).Select(tool => tool.Name).ShouldBe(["price"]);
            TextOf(await own.CallToolAsync("price")).ShouldBe("80 euros");
            await Should.ThrowAsync<McpException>(async () => await own.CallToolAsync("greet", new Dictionary<string, object?> { ["input"] = "Ada" }));
            _seen.ShouldContain("session");
            _seen.ShouldContain("price");
        }

        await app.StopAsync();
    }

    private static Task<McpClient> ConnectAsync(string url) =>
        McpClient.CreateAsync(new HttpClientTransport(new HttpClientTransportOptions { Endpoint = new Uri(url) }));

    private static string TextOf(CallToolResult answer) => ((TextContentBlock)answer.Content.Single()).Text;

    private void AddOwnServer(IServiceCollection services) => services
        .AddMcpServer(server => server.ServerInfo = new Implementation { Name = "shop", Version = "1" })
        .WithTools([McpServerTool.Create(() => "80 euros", new() { Name = "price" })])
        .WithPrompts([McpServerPrompt.Create(() => "Be kind.", new() { Name = "tone" })])
        .WithRequestFilters(filters => filters.AddCallToolFilter(next => (call, stop) =>
        {
            _seen.Enqueue(call.Params.Name);
            return next(call, stop);
        }))
        .WithHttpTransport(transport =>
        {
            transport.SessionMode = ModelContextProtocol.AspNetCore.HttpServerSessionMode.StatefulForInitializeClients;
            transport.ConfigureSessionOptions = (_, _, _) =>
            {
                _seen.Enqueue("session");
                return Task.CompletedTask;
            };
        });
}
