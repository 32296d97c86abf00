using AgentNet.Agents;
using AgentNet.Balancing;
using AgentNet.Messages;
using AgentNet.Messaging;
using AgentNet.Registry;
using AgentNet.Tenants;
using AgentNet.Versions;
using AgentNet.Zones;

namespace AgentNet.Tasks;

/// <summary>Explains why a task of a <see cref="TaskQueue"/> waits, and changes nothing. Each method returns null if it knows no reason.</summary>
internal sealed class WaitExplainer(
    Func<IKnownAgents> agents, AgentBalancer balancer, VersionRouter versions, TaskLimits limits, ExchangeLimits exchanges, MessageLines messages)
{
    // A task that waits for room submits its sub-task again every few seconds.
    private const int RefusalLifetimeMs = 5000;

    public string? ExplainOrder(OpenTask task) => messages.FindBlocking(task) is { } first
        ? $"Earlier messages of its sender come first. See the oldest with: agentnet task {TenantId.RemoveFromId(task.Tenant, first.Id)}"
        : null;

    /// <summary>Explains why a task that is ready has no agent, or why one that runs cannot go on.</summary>
    public string? Explain(OpenTask task, long now) => task is { Attempt: null, OpenDependencies: 0, IsQuestion: false } && task.Info.RetryAt <= now
        ? ExplainVersion(task) ?? balancer.ExplainRequirements(task) ?? ExplainRegion(task) ?? limits.Explain(task) ?? balancer.ExplainNeeds(task)
            ?? balancer.ExplainMemory(task) ?? exchanges.Explain(task) ?? ExplainReceiver(task)
        : ExplainPlace(task) ?? ExplainRefusal(task, now);

    private static string? ExplainReceiver(OpenTask task) =>
        task.Request.Capability == DurableMessage.Capability ? "Its receiver is busy, paused, not running or removed. See `agentnet agents`." : null;

    private static string? ExplainRefusal(OpenTask task, long now) => task is { Attempt: not null, Refusal: var (message, at) } && now - at < RefusalLifetimeMs
        ? $"There is no room for its next sub-task. {message}"
        : null;

    private string? ExplainPlace(OpenTask task) => !task.WaitsForPlace ? null : "Its sub-tasks have ended, and it needs a place to continue. "
        + (limits.IsAtLimit(task) ? limits.Explain(task) : $"{task.Attempt!.AgentId} runs as many tasks as its MaxConcurrency allows.");

    private string? ExplainVersion(OpenTask task) => versions.FindMissing(task) is { } kept
        ? $"The task began on {kept}, and no node with that version takes work{(task.IsBound ? $" in the region '{task.Request.Region}'" : "")}. "
            + $"Start one, or let another version continue: `agentnet versions retire {kept}`."
        : null;

    private string? ExplainRegion(OpenTask task)
    {
        if (!task.IsBound) return null;

        var (request, locations) = (task.Request, balancer.Locations);
        List<RegisteredAgent> offering = task.IsConversation && agents().FindPool(AgentId.PoolOf(request.Agent)) is { } own ? [own]
            : request.Capability == DurableMessage.Capability ? [.. MessageReceivers.Find(agents(), request.Agent)]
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
            : balancer.TakesWork(agent.Node, task);

        bool HasNodeOf(string service) => versions.VersionsOf(service).SelectMany(version => version.Nodes).Any(node => balancer.TakesWork(node, task));
    }
}
