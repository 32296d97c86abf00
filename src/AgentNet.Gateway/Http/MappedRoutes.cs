using System.Text.RegularExpressions;
using AgentNet.Common;

namespace AgentNet.Gateway.Http;

/// <summary>Records which routes the application has mapped, and where. It is also the metadata that marks these routes.</summary>
internal sealed partial class MappedRoutes
{
    /// <summary>A path such as /agents, or "".</summary>
    public string Prefix { get; private set; } = "";

    public AgentNetRoutes Parts { get; private set; }

    /// <summary>The group with the prefix and the conventions of the application. It is null until the routes are mapped.</summary>
    public RouteGroupBuilder? Group { get; private set; }

    public bool HasDashboard { get; set; }

    public bool HasWebhooks { get; set; }

    /// <summary>The agents and capabilities with a chat that hides the calls of tools.</summary>
    public HashSet<string> AgentsWithHiddenCalls { get; } = [];

    public static MappedRoutes Of(HttpContext http) => http.RequestServices.GetRequiredService<MappedRoutes>();

    public RouteGroupBuilder Begin(WebApplication app, string prefix, AgentNetRoutes parts)
    {
        if (Group is not null) throw new InvalidOperationException("MapAgentNet was called twice. Call it once, with all parts that you need.");
        CheckPrefix(prefix, example: "/agents");
        if (Array.Find(prefix.Split('/'), NodeUrl.IsRoute) is { } route)
            throw new ArgumentException($"A prefix cannot contain '{route}', since clients take it for a route. Use a path such as /agents.", nameof(prefix));
        if (parts.HasFlag(AgentNetRoutes.A2A) && !parts.HasFlag(AgentNetRoutes.Api))
            throw new ArgumentException("A2A links to large results in the API. Map AgentNetRoutes.Api too.", nameof(parts));
        if (parts.HasFlag(AgentNetRoutes.Catalog) && !parts.HasFlag(AgentNetRoutes.Mcp | AgentNetRoutes.A2A))
            throw new ArgumentException("The catalog links to MCP and A2A. Map AgentNetRoutes.Mcp and AgentNetRoutes.A2A too.", nameof(parts));

        Prefix = prefix.TrimEnd('/');
        Parts = parts;
        return Group = app.MapGroup(Prefix).WithMetadata(this);
    }

    public static void CheckPrefix(string prefix, string example)
    {
        if (!PlainPath().IsMatch(prefix))
            throw new ArgumentException($"'{prefix}' cannot be a prefix. Use a path without parameters, such as {example}.", nameof(prefix));
    }

    /// <summary>Returns a path without the prefix.</summary>
    public PathString Below(PathString path) => path.StartsWithSegments(Prefix, out var rest) ? rest : path;

    [GeneratedRegex(@"^(/[A-Za-z0-9_-][A-Za-z0-9._-]*)*/?\z")]
    private static partial Regex PlainPath();
}
