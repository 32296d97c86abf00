using AgentNet.Messages;
using AgentNet.Registry;
using Google.Protobuf;

namespace AgentNet.Pools;

/// <summary>Keeps the registry below AgentNet:MaxAgents. Admitted agents count before they are registered, so that no two requests get the same room.</summary>
internal sealed class AgentLimit(TimeProvider clock)
{
    private static readonly TimeSpan TimeToRegister = TimeSpan.FromSeconds(30);

    private readonly Dictionary<string, (int Size, long At)> _admitted = [];

    /// <summary>Returns <see cref="AgentsAdmitted"/> or a <see cref="Problem"/>. Repeating a request takes no more room.</summary>
    public IMessage Admit(AdmitAgents request, IEnumerable<RegisteredAgent> registered)
    {
        var sizes = registered.ToDictionary(agent => agent.Id, SizeOf);
        foreach (var (id, admitted) in _admitted) sizes[id] = Math.Max(sizes.GetValueOrDefault(id), admitted.Size);

        var total = sizes.Values.Sum();
        var own = sizes.GetValueOrDefault(request.AgentId);
        var size = Math.Min(request.Size, own + Math.Max(0, request.MaxAgents - total));
        if (size < request.MinSize)
        {
            return new Problem("too-many-agents", $"The cluster has {total} of at most {request.MaxAgents} agents, and no room for "
                + $"{request.MinSize - own} more. Stop workers, make a pool smaller, or raise AgentNet:MaxAgents.");
        }

        if (size >= own) _admitted[request.AgentId] = (size, clock.GetTimestamp());
        return new AgentsAdmitted { Size = size };
    }

    /// <summary>Forgets admissions that the registry shows by now, or that were not used.</summary>
    public void See(IKnownAgents known)
    {
        foreach (var (id, admitted) in _admitted)
            if (SizeOf(known.Find(id)) >= admitted.Size || clock.GetElapsedTime(admitted.At) > TimeToRegister) _admitted.Remove(id);
    }

    // The first agent of a pool stands for all of them, also for those that are still starting.
    private static int SizeOf(RegisteredAgent? agent) => agent is null or { Status: AgentStatus.Removed } ? 0 : agent.IsWorker ? 1 : agent.PoolSize;
}
