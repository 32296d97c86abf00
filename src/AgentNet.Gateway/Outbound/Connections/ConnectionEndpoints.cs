using AgentNet.Common;
using AgentNet.Gateway.Access;
using AgentNet.Gateway.Http;
using AgentNet.Gateway.Outbound.Connections;
using AgentNet.Gateway.Outbound.Uplink;

namespace AgentNet.Gateway.Connections;

/// <summary>Lists, adds and removes connections to MCP servers and A2A agents.</summary>
internal static class ConnectionEndpoints
{
    public static void AddToolConnections(this IServiceCollection services) => services
        .AddWithInternalConstructor<ConnectionClient>().AddSingleton<ConsentWait>().AddSingleton<ServiceClient>()
        .AddSingleton<ConnectionStore>().AddSingleton<LastToolLists>().AddHostedService<ConnectionHost>();

    public static void MapConnections(this IEndpointRouteBuilder routes)
    {
        var api = routes.MapTopic("connections", Permission.Administer);
        api.MapGet("/connections", FindAsync)
            .WithSummary("MCP servers and A2A agents whose tools and skills are capabilities of the cluster, and the uplink, over which another cluster uses this one.");
        api.MapPut("/connections/{name}", ConnectAsync)
            .WithSummary("Shows the tools of a server, and connects it once they are approved. A tool that changes must be approved again.")
            .Accepts<ConnectionBody>("application/json").ProducesProblem(StatusCodes.Status502BadGateway);
        api.MapDelete("/connections/{name}", async (string name, ConnectionClient connections, AgentRegistry registry, IServiceProvider services, CancellationToken stop) =>
            {
                if (services.GetService<UplinkHost>()?.Describe().Name == name && !(await connections.GetAsync(stop)).ContainsKey(name))
                    throw new AgentNetException("invalid-request", $"'{name}' comes from AgentNet:Uplink in the settings of this node. Remove it there.");

                await connections.RemoveAsync(name, stop);
                return await FindAsync(connections, registry, services, stop);
            })
            .WithSummary("Removes a connection and its approvals. Returns the remaining connections.");
    }

    private static async Task<IEnumerable<ConnectionResource>> FindAsync(ConnectionClient connections, AgentRegistry registry, IServiceProvider services, CancellationToken stop)
    {
        var all = (await connections.GetAsync(stop)).Select(known =>
        {
            var agents = registry.View.GetPool(known.Key).Where(agent => agent.IsWorker).ToList();
            return new ConnectionResource(known.Key, known.Value, agents.Count == 0 ? null : registry.StatusOf(agents[0]), agents.Sum(agent => agent.Capabilities.Count));
        });
        return services.GetService<UplinkHost>() is { } uplink ? all.Append(uplink.Describe()) : all;
    }

    private static async Task<IReadOnlyList<ConnectedTool>> ConnectAsync(string name, HttpContext http, ConnectionClient connections)
    {
        var body = await GatewayJson.ReadAsync<ConnectionBody>(http);
        return await connections.ConnectAsync(name, body.Url, body.Approve, http.RequestAborted);
    }
}

/// <summary>A request to show the tools of a server, or to approve some of them.</summary>
/// <param name="Url">The address of the server. It may be left out for a known connection.</param>
/// <param name="Approve">The tools to approve, each with its fingerprint. If left out, the tools are only shown.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ConnectionBody(Uri? Url = null, IReadOnlyDictionary<string, string>? Approve = null);

/// <summary>A connected server, and the status of the agent that offers its tools. Without a status it offers none now.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ConnectionResource(string Name, Uri? Url, AgentStatus? Status, int Capabilities)
{
    /// <summary>What is wrong with the uplink, and what to do.</summary>
    public string? Problem { get; init; }
}
