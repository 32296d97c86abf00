using AgentNet.Resources;

namespace AgentNet.Gateway.Cluster;

/// <summary>A countable resource of a node. Memory is in bytes.</summary>
/// <param name="Used">The amount that running tasks use. Unknown while the coordinator does not answer.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record NodeResource(string Name, double Total, double? Used = null)
{
    /// <summary>Formats resources for people, such as "gpu 1/2, memory 4Gi/32Gi".</summary>
    public static string Describe(IReadOnlyList<NodeResource>? resources) => string.Join(", ", (resources ?? []).Select(resource =>
        $"{resource.Name} {(resource.Used is { } used ? ResourceAmount.Format((decimal)used) : "?")}/{ResourceAmount.Format((decimal)resource.Total)}"));
}
