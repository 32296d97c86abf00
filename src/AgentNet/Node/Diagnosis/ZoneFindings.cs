using AgentNet.Diagnosis;

namespace AgentNet.Node.Diagnosis;

/// <summary>Finds a zone without which the replicated store would stop.</summary>
internal static class ZoneFindings
{
    public static IEnumerable<Finding> Find(NetworkHealth network) =>
        from node in network.Nodes.DistinctBy(node => node.ReplicaAddress)
        where node.Location.Zone != "" && network.Replicas.Any(replica => replica.Address == node.ReplicaAddress)
        group node.Name by node.Location into zone
        where zone.Count() * 2 > network.Replicas.Count
        select new Finding(
            "replicas-in-one-zone", "store", FindingLevel.Warning, zone.Key.Zone, $"The store depends on the zone {zone.Key.Zone}",
            $"{zone.Count()} of {network.Replicas.Count} replicas are there: {string.Join(", ", zone)}. If that zone fails, the cluster stops. "
            + "Spread the nodes of AgentNet:Seeds over three zones.",
            "agentnet cluster");
}
