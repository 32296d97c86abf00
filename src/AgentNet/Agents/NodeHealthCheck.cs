using AgentNet.Agents;
using AgentNet.Common;
using AgentNet.Registry;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace AgentNet;

/// <summary>Reports whether this node accepts tasks: it is a fit member of the cluster, and its agents are in the registry.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class NodeHealthCheck([OfNode] ActorSystem system, AgentCatalog catalog, AgentRegistry registry) : IHealthCheck
{
    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        var cluster = Cluster.Get(system);
        var fitness = NodeFitness.Of(system);
        var missing = catalog.Agents.Where(agent => registry.View.FindPool(agent.Name) is null).Select(agent => agent.Name).ToList();

        // Agents that only the new version has may wait until the last node of the old version stops. The update must continue meanwhile.
        var isWaiting = registry.IsUpdating ? missing.Count == catalog.Agents.Count() : missing.Count > 0;
        var problem = cluster.IsTerminated ? "The node is no longer a member."
            : NodeWait.Of(system).IsWaiting ? NodeWait.Status
            : cluster.SelfMember.Status == MemberStatus.Removed ? "The node has not joined a cluster yet."
            : cluster.SelfMember.Status != MemberStatus.Up ? $"The node is {cluster.SelfMember.Status}."
            : fitness.IsStopping ? "The node stops."
            : fitness.HasSteppedAside ? $"The node {fitness.Own.Condition}, and other nodes do its work."
            : !registry.IsComplete ? "Waiting for the registry of the other nodes."
            : isWaiting ? $"Waiting for the agents {string.Join(", ", missing)}."
            : null;
        return Task.FromResult(problem is null ? HealthCheckResult.Healthy() : HealthCheckResult.Unhealthy(problem));
    }
}
