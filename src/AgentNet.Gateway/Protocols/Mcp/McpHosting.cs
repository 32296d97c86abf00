using System.Text.Json.Nodes;
using AgentNet.Audit;
using AgentNet.Gateway.Access;
using AgentNet.Gateway.Access.Threats;
using AgentNet.Gateway.Api.Audit;
using AgentNet.Gateway.Api.People;
using AgentNet.Gateway.Http;
using AgentNet.Gateway.Protocols.Mcp;
using ModelContextProtocol.Extensions.Tasks;
using ModelContextProtocol.Protocol;
using ModelContextProtocol.Server;

namespace AgentNet.Gateway.Mcp;

/// <summary>Makes each node an MCP server, through which language models can use all capabilities of the network.</summary>
internal static class McpHosting
{
    public const string Path = "/mcp";

    public static void AddMcp(this IServiceCollection services)
    {
        services.AddHttpContextAccessor().AddSingleton<CapabilityTools>().AddSingleton<ToolCalls>().AddSingleton<ToolResults>().AddSingleton<McpTasks>().AddSingleton<McpQuestions>().AddSingleton<McpSessions>();
        services.AddSingleton(application => new McpServices(application, own => AddServer(own, application)));
    }

    /// <param name="services">The services of the node's server. Options of MCP that are added to those of the application do not reach it.</param>
    private static void AddServer(IServiceCollection services, IServiceProvider application)
    {
        services.AddSingleton(application.GetRequiredService<CapabilityTools>()).AddSingleton(application.GetRequiredService<McpTasks>());
        services.AddSingleton(application.GetRequiredService<AgentNetOptions>()).AddSingleton(application.GetRequiredService<AuditLog>());
        services.AddSingleton(application.GetRequiredService<ThreatMonitor>()).AddMcpAudit();
        services.AddMcpServer().WithTools<NetworkTools>().WithHttpTransport(transport => transport.ConfigureSessionOptions = (http, server, _) =>
        {
            var (calls, session) = (http.RequestServices.GetRequiredService<ToolCalls>(), McpSessions.Of(http));
            server.Handlers.CallToolWithAlternateHandler = (call, stop) => calls.CallAsync(call, session, stop);
            return Task.CompletedTask;
        });
        services.AddOptions<McpServerOptions>().Configure<CapabilityTools, McpTasks, AgentNetOptions>((server, tools, tasks, node) =>
        {
            server.ServerInfo = new Implementation { Name = "agentnet", Title = "AkkaAgentNet", Version = node.Version };
            server.ServerInstructions =
                $"The tools are capabilities of agents in a network. If none fits, {NetworkTools.Find} searches all capabilities, and {NetworkTools.Submit} uses one of them. "
                + $"A task continues even if you do not wait for it: {NetworkTools.Get} shows its result.";
            server.Capabilities = new ServerCapabilities { Extensions = new Dictionary<string, object> { [TasksProtocol.ExtensionId] = new JsonObject() } };
            server.Handlers.ListToolsHandler = tools.ListAsync;
            server.Filters.Request.CallToolWithAlternateFilters.Add(CheckAsync);
            server.RequestHandlers = tasks.Handlers;
        });
    }

    public static void MapMcp(this IEndpointRouteBuilder app)
    {
        var endpoints = app.ServiceProvider.GetRequiredService<McpServices>().Map(app, Path);
        endpoints.Requires(Permission.Read).ForPeople().RequireAccess();
        endpoints.Finally(endpoint =>
        {
            var next = endpoint.RequestDelegate!;
            endpoint.RequestDelegate = http =>
            {
                // The SDK sets its own value, which lets proxies compress the stream and hold it back.
                http.Response.OnStarting(() =>
                {
                    http.Response.Headers.CacheControl = EventStream.CacheControl;
                    return Task.CompletedTask;
                });
                return http.RequestServices.GetRequiredService<McpSessions>().AnswerAsync(http, next);
            };
        });
    }

    private static async ValueTask<ResultOrAlternate<CallToolResult>> CheckAsync(
        RequestContext<CallToolRequestParams> call, McpRequestHandler<CallToolRequestParams, ResultOrAlternate<CallToolResult>> next, CancellationToken cancellationToken)
    {
        var isReading = call.MatchedPrimitive is McpServerTool { ProtocolTool.Annotations.ReadOnlyHint: true };
        if (!isReading && !call.User.MayForOwn(Permission.Use))
            return ToolResults.Error($"This key is read-only. It can use only {NetworkTools.Find} and {NetworkTools.Get}. (read-only)");

        try
        {
            return await next(call, cancellationToken);
        }
        catch (Exception refused) when (ProblemFilter.Explain(refused) is { } problem)
        {
            return ToolResults.Error(problem);
        }
    }
}

/// <summary>The keys that clients may set in "_meta" of a request, in addition to the protocol's.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class McpMeta
{
    /// <summary>The id for the task of a call. A client that did not get the answer can repeat the call with the same id, and nothing is done twice.</summary>
    public const string TaskId = "agentnet/taskId";
}
