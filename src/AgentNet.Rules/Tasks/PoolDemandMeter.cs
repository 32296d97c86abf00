using AgentNet.Agents;
using AgentNet.Balancing;
using AgentNet.Messages;
using AgentNet.Registry;
using AgentNet.Versions;

namespace AgentNet.Tasks;

/// <summary>Measures the work of pools that grow and shrink. The cost depends on the number of waiting lines, and not on their length.</summary>
internal sealed class PoolDemandMeter(Func<IKnownAgents> agents, AgentBalancer balancer, VersionRouter versions, TaskLimits limits, WaitingTasks lines)
{
    public PoolDemand Measure(string pool)
    {
        var known = agents();
        var demand = new PoolDemand { Size = known.Find($"{pool}-1")?.PoolSize ?? 0 };
        var members = Enumerable.Range(1, demand.Size).Select(number => known.Find($"{pool}-{number}")).OfType<RegisteredAgent>()
            .Where(agent => agent.Status != AgentStatus.Removed).ToList();

        // Agents that are still starting may be enough.
        if (members.Count == 0 || members.Count < demand.Size) return demand;

        var ready = lines.ForPools.Where(tasks => !limits.IsFull(tasks.MostUrgent)).ToList();
        var named = ready.Select(tasks => tasks.MostUrgent.Request.Agent).Where(id => AgentId.PoolOf(id) == pool);
        var kept = members.Where(agent => agent.Status is AgentStatus.Inactive or AgentStatus.Maintenance || balancer.AttemptsOf(agent.Id) > 0);
        demand.Needed.Add(named.Union(kept.Select(agent => agent.Id)).Select(AgentId.NumberOf));

        var active = members.FindAll(agent => agent.Status == AgentStatus.Active);
        var free = active.Sum(agent => (long)Math.Max(0, agent.MaxConcurrency - balancer.AttemptsOf(agent.Id)));
        var places = members[0].MaxConcurrency;
        demand.HasSpare = free >= places;
        if (free > 0) return demand;

        var examples = active.DistinctBy(agent => agent.Node).ToList();
        var waiting = ready.Where(tasks => examples.Exists(agent => LacksOnlyPlace(tasks.MostUrgent, agent))).Sum(tasks => (long)tasks.Count);
        demand.Missing = (waiting + places - 1) / places;
        return demand;
    }

    /// <summary>Whether a waiting task would start if there were another agent like this one, on the same node.</summary>
    private bool LacksOnlyPlace(OpenTask task, RegisteredAgent agent) =>
        task.Request.Agent != agent.Id
        && (AgentBalancer.Fits(agent, task) || MessageReceivers.Includes(agent, task))
        && balancer.HasRoom(agent.Node)
        && balancer.Locations.MayTake(task, agent)
        && balancer.Resources.HasRoom(task, agent.ResourceNode)
        && versions.FindMissing(task) is null;
}
