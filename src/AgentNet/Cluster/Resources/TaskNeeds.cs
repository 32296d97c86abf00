using AgentNet.Agents;
using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Storage;

namespace AgentNet.Resources;

/// <summary>Finds out which resources a new task needs, and refuses it if no node has them.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
#pragma warning disable CS9113 // The constructor is released, so it keeps the parameter "format".
public sealed class TaskNeeds(DeclaredResources declared, DescriptorStore descriptors, StoreFormat format)
#pragma warning restore CS9113
{
    /// <summary>Adds the needs of the capability to those of the task. If both name a resource, the larger amount counts.</summary>
    /// <param name="agents">One agent of each version that offers the capability.</param>
    internal async ValueTask CompleteAsync(TaskRequest task, RegisteredAgent[] agents, CancellationToken cancellationToken)
    {
        List<ResourceAmount>? needs = task.Needs.Count == 0 ? null : [.. task.Needs.Select(Read)];
        foreach (var agent in agents)
        {
            if (task.Agent != "" && task.Agent != agent.Name && AgentId.PoolOf(task.Agent) != agent.Name) continue;
            if (await descriptors.GetNeedsAsync(agent, task.Capability, cancellationToken) is { Count: > 0 } more) (needs ??= []).AddRange(more);
        }

        if (needs is null) return;

        var all = ResourceAmount.Largest(needs);
        task.Needs.Clear();
        task.Needs.Add(all.Select(need => need.ToString()));
        if (AgentId.IsConversation(task.Agent))
            throw new AgentNetException("invalid-request", $"'{task.Capability}' needs {string.Join(" and ", all)}, and a thread stays on its node, whatever is free there. Leave out '@' and the name after it.");

        Check(all);
    }

    private void Check(IReadOnlyList<ResourceAmount> needs)
    {
        var nodes = declared.FindAll();
        if (nodes.Any(node => ResourceAmount.Cover(node, needs))) return;

        var tooMuch = needs.FirstOrDefault(need => !nodes.Any(node => ResourceAmount.Find(node, need.Name) >= need.Amount));
        var largest = nodes.Select(node => ResourceAmount.Find(node, tooMuch.Name)).DefaultIfEmpty().Max();
        var names = nodes.SelectMany(node => node.Select(resource => resource.Name)).Distinct().ToList();
        throw new AgentNetException("no-such-resource", tooMuch == default ? $"No single node has {string.Join(" and ", needs)}, and a task runs on one node."
            : largest > 0 ? $"The task needs {tooMuch}, and no node has more than {tooMuch with { Amount = largest }}."
            : names.Count > 0 ? $"No node has the resource '{tooMuch.Name}'{NearestName.Suggest(tooMuch.Name, names)}"
            : $"The task needs {tooMuch}, and no node declares any resources. Set AgentNet:Resources:{tooMuch.Name} on those that have it.");
    }

    private static ResourceAmount Read(string need) =>
        ResourceAmount.TryParse(need, out var amount) ? amount : throw new AgentNetException("invalid-request", $"'{need}' is not an amount of a resource. {ResourceAmount.Advice}");
}
