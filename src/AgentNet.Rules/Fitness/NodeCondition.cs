using AgentNet.Messages;
using AgentNet.Resources;

namespace AgentNet.Fitness;

/// <summary>A member of the cluster with its last report.</summary>
/// <param name="IsAvailable">Whether the node is up and reachable, and runs a release that reports its fitness.</param>
internal sealed record NodeCondition(string Id, string Name, bool IsAvailable, FitnessReport Report)
{
    public string Service { get; init; } = "";

    public string Region { get; init; } = "";

    public IReadOnlyList<ResourceAmount> Resources { get; init; } = [];

    /// <summary>Whether the node can take over from another one.</summary>
    public bool CanHelp => IsAvailable && Report is { IsUnfit: false, IsDraining: false, Symptom: not Symptom.NoStore };

    public bool IsWell => CanHelp && Report.Symptom == Symptom.None;

    public bool CanReplace(NodeCondition other) =>
        CanHelp && Service == other.Service && Region == other.Region && ResourceAmount.Cover(Resources, other.Resources);
}
