namespace AgentNet.Common;

/// <summary>The address of a node's HTTP interface, which may have a prefix: https://shop.example.com/agents/.</summary>
internal static class NodeUrl
{
    private static readonly string[] Routes = ["v1", "dashboard", "mcp", "a2a", "catalog", "openapi", "metrics", "health", ".well-known"];

    /// <summary>Whether a segment of a path begins a route of the node. A prefix has no such segment.</summary>
    public static bool IsRoute(string segment) => Routes.Contains(segment, StringComparer.OrdinalIgnoreCase);

    /// <summary>Returns the address up to its prefix, with a slash at the end. It may have been copied from a browser, with the path of a page.</summary>
    public static Uri RootOf(Uri address)
    {
        var prefix = address.AbsolutePath.Split('/', StringSplitOptions.RemoveEmptyEntries).TakeWhile(segment => !IsRoute(segment));
        return new Uri(address, $"/{string.Concat(prefix.Select(segment => $"{segment}/"))}");
    }
}
