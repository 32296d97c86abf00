using AgentNet.Agents;
using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Registry;

namespace AgentNet.Messaging;

/// <summary>
/// Sends the agents of this node that have a handler for it the ids of agents that joined or left the network. An agent has left when no
/// node runs its program, so it does neither when it moves to another node. All changes of a second are one message.
/// </summary>
internal sealed class MembershipNews(
    AgentRegistry registry, AgentCatalog catalog, MessageClient messages, [OfNode] ActorSystem system, TimeProvider clock) : BackgroundService
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (!catalog.Agents.Any(agent => agent.FindHandler(StandardMessages.AgentsJoined) is not null || agent.FindHandler(StandardMessages.AgentsLeft) is not null)) return;

        var self = NodeId.Of(Cluster.Get(system).SelfUniqueAddress);
        HashSet<string>? known = null;
        using var timer = new PeriodicTimer(Interval, clock);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            // When all nodes start again, the store still knows the agents.
            if (!registry.IsComplete) continue;

            var services = Cluster.Get(system).State.Members.Select(NodeId.ServiceOf).ToHashSet();
            var present = registry.View.Agents
                .Where(agent => agent.IsWorker ? registry.StatusOf(agent) != AgentStatus.Disconnected : services.Contains(agent.Service))
                .Select(agent => agent.Id).ToHashSet();
            if (known is not null)
            {
                Send(StandardMessages.AgentsJoined, [.. present.Except(known)]);
                Send(StandardMessages.AgentsLeft, [.. known.Except(present)]);
            }

            known = present;
        }

        void Send(string type, string[] ids)
        {
            if (ids.Length == 0) return;

            var listeners = registry.View.Agents.Where(agent => agent.Node == self && catalog.Find(agent.Id)?.FindHandler(type) is not null);
            messages.SendCopies(new AgentMessage { Type = type, Content = Payload.FromObject(ids.Order(StringComparer.Ordinal)) }, listeners.Select(agent => agent.Id));
        }
    }
}
