using AgentNet.Agents;
using AgentNet.Diagnosis;
using AgentNet.Messages;
using AgentNet.Messaging;

namespace AgentNet.Node.Diagnosis;

/// <summary>Finds tasks that wait for a region or a receiver that the network does not have, although other agents may offer their capability.</summary>
internal static class StrandedTasks
{
    public static IEnumerable<Finding> Find(NetworkHealth network) => FindBound(network).Concat(FindMessages(network));

    private static IEnumerable<Finding> FindBound(NetworkHealth network) =>
        from task in network.Pending
        where task.Request.Region != ""
        group task.Request.Id by task.Request.Region into region
        where network.Nodes.All(node => node.Location.Region != region.Key) && !network.Agents.Any(one => one.Agent.Tags.Contains($"region:{region.Key}"))
        select new Finding(
            "region-missing", "tasks", FindingLevel.Wrong, region.First(), $"Tasks for the region {region.Key} are stuck",
            $"No node or worker runs there. Start a node with AgentNet:Region={region.Key}, or cancel the tasks if the name is wrong.",
            $"agentnet task {region.First()}");

    private static IEnumerable<Finding> FindMessages(NetworkHealth network) =>
        from task in network.Pending
        where task.Request.Capability == DurableMessage.Capability && !AgentId.IsConversation(task.Request.Agent)
        group task.Request.Id by task.Request.Agent into receiver
        where !network.Agents.Any(one => one.Agent.Id == receiver.Key || one.Agent.Name == receiver.Key)
        select new Finding(
            "receiver-missing", "tasks", FindingLevel.Warning, receiver.First(), $"Durable messages for {receiver.Key} are stuck",
            "That agent no longer exists. Make its pool larger or start its program, or the messages expire.",
            $"agentnet task {receiver.First()}");
}
