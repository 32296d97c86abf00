using AgentNet.Messages;

namespace AgentNet.Fitness;

/// <summary>Decides what follows from the reports of all nodes. Each node has the same reports, and so comes to the same decisions.</summary>
/// <param name="nodes">The oldest first.</param>
internal sealed class ClusterFitness(IReadOnlyList<NodeCondition> nodes)
{
    /// <summary>A cluster in which no node has anything to report.</summary>
    public static ClusterFitness Quiet { get; } = new([]);

    public IReadOnlyList<NodeCondition> Nodes => nodes;

    /// <summary>The nodes that get no new work. An unfit or draining node rests only while another one can do its work.</summary>
    public IReadOnlySet<string> Resting { get; } = nodes
        .Where(node => (node.Report.IsUnfit || node.Report.IsDraining) && nodes.Any(other => other.CanReplace(node)))
        .Select(node => node.Id).ToHashSet();

    /// <summary>Whether most nodes are strained. The others could not carry their work too.</summary>
    public bool IsStrained => AreMost(node => node.Report.IsStrained);

    public bool IsStoreDown =>
        nodes.Where(node => node.IsAvailable).ToList() is [_, _, ..] all && all.TrueForAll(node => node.Report.Symptom == Symptom.NoStore);

    /// <summary>Whether most nodes have been strained for a while.</summary>
    /// <param name="alsoSick">A node that has not yet reported that it is sick, or null.</param>
    public bool IsOverloaded(string? alsoSick) => AreMost(node => node.Report.IsStrained && (node.Report.IsSick || node.Report.IsUnfit || node.Id == alsoSick));

    public bool HasHelpFor(string node) => nodes.Any(one => one.Id == node && FindHelp(one) is not null);

    /// <summary>Returns the node that does what the oldest node or the leader would do: that node itself, unless it is unfit.</summary>
    public string FindDeputy(string node) =>
        nodes.FirstOrDefault(one => one.Id == node && one.Report.IsUnfit) is { } unfit && FindHelp(unfit) is { } deputy ? deputy.Id : node;

    /// <summary>Returns the node that this one should remove from the cluster, or null. Only the oldest node without a symptom removes any.</summary>
    public NodeCondition? FindLaggard(string remover) => IsStrained || nodes.FirstOrDefault(node => node.IsWell)?.Id != remover
        ? null
        : nodes.FirstOrDefault(node => node.Report.IsLagging && (Resting.Contains(node.Id) || node == nodes[0]));

    private NodeCondition? FindHelp(NodeCondition node) => nodes.Where(other => other.CanHelp(node)).OrderBy(other => other.Report.IsDraining).FirstOrDefault();

    private bool AreMost(Func<NodeCondition, bool> isCounted) =>
        nodes.Count(node => node.IsAvailable && isCounted(node)) * 2 > nodes.Count(node => node.IsAvailable);
}
