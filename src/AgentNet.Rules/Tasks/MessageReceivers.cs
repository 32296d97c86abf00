using AgentNet.Messages;
using AgentNet.Messaging;
using AgentNet.Registry;

namespace AgentNet.Tasks;

/// <summary>Finds the agents that may get a durable message, which is sent to one agent or to a pool.</summary>
internal static class MessageReceivers
{
    public static bool Includes(RegisteredAgent agent, OpenTask task) =>
        task.Request.Capability == DurableMessage.Capability && (task.Request.Agent == agent.Id || task.Request.Agent == agent.Name);

    /// <summary>Returns the agent with this id, or the agents of the pool.</summary>
    /// <param name="random">Chooses the agent of a pool that comes first.</param>
    public static IEnumerable<RegisteredAgent> Find(IKnownAgents known, string receiver, Random? random = null)
    {
        if (known.Find(receiver) is { } named) return [named];

        var size = known.Find($"{receiver}-1")?.PoolSize ?? 0;
        var start = random?.Next(size) ?? 0;
        return Enumerable.Range(start, size).Select(index => known.Find($"{receiver}-{(index % size) + 1}"))
            .Append(known.FindPool(receiver)).OfType<RegisteredAgent>();
    }
}
