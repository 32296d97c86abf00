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

    public bool IsWell => IsAvailable && Report is { IsUnfit: false, IsDraining: false, Symptom: Symptom.None };

    /// <summary>Whether this node can take over from another. One that drains is still better than one that can store nothing.</summary>
    public bool CanHelp(NodeCondition other) => IsAvailable && Id != other.Id && Report is { IsUnfit: false, Symptom: not Symptom.NoStore }
        && (!Report.IsDraining || other.Report.Symptom == Symptom.NoStore);

    public bool CanReplace(NodeCondition other) =>
        CanHelp(other) && Service == other.Service && Region == other.Region && ResourceAmount.Cover(Resources, other.Resources);
}
