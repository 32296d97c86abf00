namespace AgentNet.Gateway.Cluster;

/// <summary>A node of the cluster.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record MemberResource(
    string Name, string Node, string Address, string Service, string Version, string Status, bool IsReachable, bool IsCoordinator, int Agents)
{
    /// <summary>The release of AkkaAgentNet that the node runs, while Version is that of its program. Unknown until the node has answered.</summary>
    public string? Release { get; init; }

    /// <summary>Whether the node gets no new tasks until it is started again. Unknown while the coordinator does not answer.</summary>
    public bool? IsDrained { get; init; }

    /// <summary>The region of the node, if it has one.</summary>
    public string? Region { get; init; }

    /// <summary>The zone of the node, if it has one.</summary>
    public string? Zone { get; init; }

    /// <summary>What the node has for tasks that need it.</summary>
    public IReadOnlyList<NodeResource>? Resources { get; init; }

    /// <summary>Adds how much of its resources running tasks use. The coordinator knows that.</summary>
    public MemberResource WithUse(IReadOnlyCollection<ResourceUse> uses) => Resources is null ? this : this with
    {
        Resources = [.. Resources.Select(resource => resource with { Used = uses.FirstOrDefault(use => use.Node == Node && use.Name == resource.Name)?.Used })],
    };

    /// <summary>The status as people see it: a node that is up but gets no new tasks is drained. The coordinator knows the drained nodes.</summary>
    public MemberResource WithDrained(IEnumerable<string> drainedNodes) => Status == "up" && drainedNodes.Contains(Node) ? this with { Status = "drained" } : this;
}
