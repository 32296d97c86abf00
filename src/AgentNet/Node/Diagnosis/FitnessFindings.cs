using AgentNet.Diagnosis;
using AgentNet.Fitness;
using AgentNet.Messages;

namespace AgentNet.Node.Diagnosis;

/// <summary>The rules for sick nodes, and for background writers that keep failing.</summary>
internal static class FitnessFindings
{
    public static IEnumerable<Finding> FindSick(NetworkHealth network) =>
        from node in network.Fitness.Nodes
        where node.Report.IsUnfit || (node.Report.IsSick && !IsKnownOutage(network, node))
        select new Finding(
            "node-sick", "cluster", FindingLevel.Warning, node.Name, $"{node.Name} {node.Report.Condition}",
            $"{node.Report.Detail.TrimEnd('.')}. {DescribeWork(network.Fitness, node)}",
            $"agentnet logs {node.Name}");

    public static IEnumerable<Finding> FindWriters(NetworkHealth network) =>
        from node in network.Fitness.Nodes
        from writer in node.Report.Writers
        select new Finding(
            "writer-failing", "store", FindingLevel.Wrong, $"{node.Name} {writer.Name}", $"{node.Name} cannot write {writer.Name}",
            $"It has failed for {writer.Seconds:N0} s, and keeps trying: {writer.Reason}", $"agentnet logs {node.Name}");

    /// <summary>A database that is down has a finding of its own.</summary>
    private static bool IsKnownOutage(NetworkHealth network, NodeCondition node) =>
        network.DatabaseProblem is not null && node.Report.Symptom == Symptom.NoStore;

    private static string DescribeWork(ClusterFitness cluster, NodeCondition node) =>
        !node.Report.IsSick ? "That has passed. It gets work again when it has been well for 30 s, or for up to eight minutes after relapses."
        : node.Report.IsUnfit && cluster.Resting.Contains(node.Id) ? $"Other nodes do its work until it has recovered. {Advise(node.Report.Symptom)}"
        : $"{Advise(node.Report.Symptom)} It still gets work: it steps aside only if another node can do that better, and only with "
            + "AgentNet:Health:StepAside, which the defaults of 0.5 turn on.";

    private static string Advise(Symptom symptom) => symptom switch
    {
        Symptom.NoStore => "Check its connection string and its way to the database.",
        Symptom.SlowStore => "Check its way to the database, and the load of the database.",
        Symptom.LowMemory => "Give it more memory, or look for a leak.",
        Symptom.BlockedThreads => "Look for code that blocks, such as .Result, or start more nodes.",
        _ => "Check its processor limit, and what else runs on its machine.",
    };
}
