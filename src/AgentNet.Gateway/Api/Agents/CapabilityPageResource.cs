namespace AgentNet.Gateway.Agents;

/// <param name="IsByMeaning">Whether a search has compared meanings. Without an embedding model the node only compares words.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record CapabilityPageResource(IReadOnlyList<FoundCapabilityResource> Capabilities, bool? IsByMeaning, string? NextPageToken)
{
    /// <summary>Capabilities that no agent offers because this node lacks something, each with what it needs.</summary>
    public IReadOnlyList<UnavailableCapabilityResource>? Unavailable { get; init; }
}

[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record UnavailableCapabilityResource(string Name, string Needs);
