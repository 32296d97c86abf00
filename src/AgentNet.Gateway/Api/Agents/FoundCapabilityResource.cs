using AgentNet.Gateway.Http;

namespace AgentNet.Gateway.Agents;

/// <summary>A capability with the names of the agents that offer it. In a search, <see cref="Score"/> is up to 1, and <see cref="Why"/> explains it.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record FoundCapabilityResource(
    string Name, string? Description, RawJson? InputSchema, RawJson? OutputSchema, IReadOnlyList<string> Agents, double? Score, string? Why)
{
    public static FoundCapabilityResource Of(FoundCapability found)
    {
        var capability = CapabilityResource.Of(found.Capability);
        var isRanked = found.Why != "";
        return new FoundCapabilityResource(
            capability.Name, capability.Description, capability.InputSchema, capability.OutputSchema, found.Agents, isRanked ? Math.Round(found.Score, 3) : null, found.Why.OrNull());
    }
}
