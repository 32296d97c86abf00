using System.Collections.Concurrent;
using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Registry;
using AgentNet.Workers;
using Akka.Cluster.Sharding;

namespace AgentNet.Agents;

/// <summary>
/// Sends messages to agents. Each program has two shard regions: one for its pools ("greeter-1"), whose agents are few and always run,
/// and one for conversations ("greeter@alice"), which may be millions and stop when idle.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class AgentRegions(
    [OfNode] ActorSystem system,
    AgentRegistry registry,
    AgentNetOptions options,
    IRequiredActor<AgentRegions.Pool> pool,
    IRequiredActor<AgentRegions.Conversations> conversations,
    IRequiredActor<WorkerManager> workers)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan BetweenCommands = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<string, IActorRef> _otherPrograms = [];

    internal ActorSystem System => system;

    public static string ConversationsOf(string service) => $"{service}-conversations";

    public IActorRef RegionOf(string agentId)
    {
        NodeWait.Of(system).ThrowIfWaiting();

        // Agents of other programs are in the registry, so an unknown one belongs to this program.
        var known = registry.View.FindPool(AgentId.PoolOf(agentId));
        if (known?.IsWorker == true) return workers.ActorRef;

        var service = known?.Service ?? options.Service;
        if (service == options.Service) return AgentId.IsConversation(agentId) ? conversations.ActorRef : pool.ActorRef;

        return _otherPrograms.GetOrAdd(
            AgentId.IsConversation(agentId) ? ConversationsOf(service) : service,
            region => ClusterSharding.Get(system).StartProxy(region, service, new AgentMessageExtractor()));
    }

    /// <summary>Sends a request to an agent, on whatever node it runs, and waits for the answer.</summary>
    public Task<T> AskAsync<T>(IAgentMessage message, CancellationToken cancellationToken) => AskAsync<T>(message, Timeout.InfiniteTimeSpan, cancellationToken);

    /// <summary>
    /// Does the same for a command of an operator, and repeats it, since an agent that is moving to another node may lose it. Values that an agent
    /// remembers must not be sent like this: a late copy could replace a newer value.
    /// </summary>
    internal Task<T> CommandAsync<T>(IAgentMessage message, CancellationToken cancellationToken) => AskAsync<T>(message, BetweenCommands, cancellationToken);

    private async Task<T> AskAsync<T>(IAgentMessage message, TimeSpan repeatAfter, CancellationToken cancellationToken)
    {
        try
        {
            var region = RegionOf(message.AgentId);
            IActorRef asker = ActorRefs.Nobody;
            var answer = region.Ask<T>(
                self =>
                {
                    asker = self;
                    return message;
                },
                Patience,
                cancellationToken);
            while (await Task.WhenAny(answer, Task.Delay(repeatAfter, CancellationToken.None)) != answer) region.Tell(message, asker);
            return await answer;
        }
        catch (AskTimeoutException)
        {
            throw new AgentNetException("no-answer", $"{message.AgentId} has not answered in time. It may be moving to another node, or the database is away. Try again in a moment.");
        }
    }

    internal bool Contains(IActorRef actor) => actor.Equals(pool.ActorRef) || actor.Equals(conversations.ActorRef) || _otherPrograms.Values.Contains(actor);

    /// <summary>Ends what these agents run, on every node of their program: attempts stay where they are when their agent moves.</summary>
    internal async Task StopAttemptsAsync(string service, IEnumerable<string> agentIds, CancellationToken cancellationToken)
    {
        var stop = new StopAttempts { AgentIds = { agentIds } };
        var state = Cluster.Get(system).State;
        await Task.WhenAll(state.Members.Except(state.Unreachable).Where(member => member.HasRole(service)).Select(async member =>
        {
            if (await system.ActorOn(member, "attempts").AskOrNullAsync<AttemptsStopped>(stop, Patience, cancellationToken) is not null) return;

            throw new AgentNetException(
                "no-answer", $"{NodeId.NameOf(member)} has not answered in time, and may still run tasks of these agents. Try again in a moment.");
        }));
    }

    /// <summary>The key of the pools' region among the actors of this node.</summary>
    public sealed class Pool;

    /// <summary>The key of the conversations' region among the actors of this node.</summary>
    public sealed class Conversations;
}
