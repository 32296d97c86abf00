using AgentNet.Gateway.Access;
using AgentNet.Gateway.Http;
using ModelContextProtocol.Protocol;
using ModelContextProtocol.Server;

namespace AgentNet.Gateway.Protocols.Mcp;

/// <summary>The capabilities of the network as tools of MCP.</summary>
internal sealed class CapabilityTools(AgentRegistry registry, AgentClient agents, GatewayOptions options)
{
    // Clients may cache the list only briefly, since agents start and stop.
    private static readonly TimeSpan GoodFor = TimeSpan.FromSeconds(30);

    /// <summary>Lists the capabilities as tools. If there are too many for a model to read, the list is empty, and the model searches them instead.</summary>
    public async ValueTask<ListToolsResult> ListAsync(RequestContext<ListToolsRequestParams> request, CancellationToken cancellationToken)
    {
        var answer = new ListToolsResult { TimeToLive = GoodFor, CacheScope = CacheScope.Private };
        if (registry.View.Capabilities.Count(request.User.Sees) > options.MaxTools) return answer;

        foreach (var (capability, name) in GetNames(request.Server).Where(one => request.User.Sees(one.Key)).OrderBy(one => one.Key, StringComparer.Ordinal))
            if (await DescribeAsync(capability, cancellationToken) is { } function) answer.Tools.Add(ToTool(function, name));
        return answer;
    }

    /// <summary>Finds a capability by the name of its tool, or by its own.</summary>
    public async ValueTask<CapabilityFunction?> FindAsync(string name, McpServer server, CancellationToken cancellationToken) =>
        await DescribeAsync(name, cancellationToken)
        ?? (GetNames(server).FirstOrDefault(one => one.Value == name).Key is { } capability ? await DescribeAsync(capability, cancellationToken) : null);

    public async ValueTask<CapabilityFunction?> DescribeAsync(string capability, CancellationToken cancellationToken) =>
        (await agents.DescribeAsync(capability, cancellationToken))?.Capabilities.FirstOrDefault(one => one.Name == capability) is { } found ? new CapabilityFunction(found) : null;

    private Dictionary<string, string> GetNames(McpServer server) => UniqueNames.Of(
        registry.View.Capabilities, CapabilityFunction.NameOf, name => server.ServerOptions.ToolCollection?.TryGetPrimitive(name, out _) == true);

    private static Tool ToTool(CapabilityFunction function, string name) => new()
    {
        Name = name,
        Description = function.Capability.Description,
        InputSchema = JsonSerializer.SerializeToElement(function.InputSchema),
        OutputSchema = function.OutputSchema is { } schema ? JsonSerializer.SerializeToElement(schema) : null,
    };
}
