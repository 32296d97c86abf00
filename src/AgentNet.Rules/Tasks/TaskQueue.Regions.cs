using AgentNet.Agents;
using AgentNet.Balancing;
using AgentNet.Messages;
using AgentNet.Messaging;
using AgentNet.Zones;

namespace AgentNet.Tasks;

/// <summary>Tasks that are bound to a region.</summary>
public sealed partial class TaskQueue
{
    private Problem? InheritRegion(TaskRequest request) => RegionBinding.Inherit(
        request,
        request.ParentId != "" && _open[request.ParentId] is { IsBound: true } parent ? parent.Request.Region : _limits.RegionOfTenant(request));

    private string? ExplainRegion(OpenTask task)
    {
        if (!task.IsBound) return null;

        var (request, locations) = (task.Request, _agents.Locations);
        List<RegisteredAgent> offering = task.IsConversation && agents().FindPool(AgentId.PoolOf(request.Agent)) is { } own ? [own]
            : request.Capability == DurableMessage.Capability ? [.. FindReceivers(request.Agent)]
            : [.. agents().Offering(request.Capability).Where(agent => AgentBalancer.Fits(agent, task))];
        if (offering.Count == 0 || offering.Exists(IsInRegion)) return null;

        var bound = $"The task is bound to the region '{request.Region}', which has no agent for '{request.Capability}'.";
        if (offering.Find(agent => !agent.IsWorker) is not { } pool)
            return $"{bound} It starts when a worker with the tag 'region:{request.Region}' registers.";
        if (HasNodeOf(pool.Service))
            return $"{bound} It starts when one moves there. If the pool has fewer agents than there are regions, use `agentnet scale`.";

        var known = locations.Regions.Count > 0 ? $"Nodes run in {string.Join(", ", locations.Regions)}." : "No node has a region.";
        return $"{bound} It starts when a node of {pool.Service} joins with AgentNet:Region={request.Region}. {known}";

        bool IsInRegion(RegisteredAgent agent) =>
            agent.IsWorker ? agent.Status != AgentStatus.Disconnected && locations.MayTake(task, agent)
            : NodeLocations.HandsOver(task, agent) ? HasNodeOf(agent.Service)
            : _agents.TakesWork(agent.Node, task);

        bool HasNodeOf(string service) => Versions.VersionsOf(service).SelectMany(version => version.Nodes).Any(node => _agents.TakesWork(node, task));
    }
}
