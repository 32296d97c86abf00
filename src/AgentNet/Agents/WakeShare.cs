using Akka.Util;

namespace AgentNet.Agents;

/// <summary>
/// Divides the missing agents among the nodes. A node asks for each unplaced shard five times a second, so if all nodes woke all agents, their requests
/// would overwhelm the node that places the shards.
/// </summary>
internal sealed class WakeShare(TimeProvider clock)
{
    private const int HarmlessRequests = 200;

    // Another node may neglect its share, because it is sick or its version lacks the agent.
    public static readonly TimeSpan ProgressTimeout = TimeSpan.FromSeconds(10);

    private int _missing;
    private long _changedAt;

    /// <param name="node">The index of this node among the <paramref name="nodes"/>, or -1 if it is leaving.</param>
    public IEnumerable<string> Choose(IReadOnlyList<string> missing, int node, int nodes)
    {
        if (missing.Count != _missing) (_missing, _changedAt) = (missing.Count, clock.GetTimestamp());

        return missing.Count * nodes <= HarmlessRequests || clock.GetElapsedTime(_changedAt) > ProgressTimeout
            ? missing
            : missing.Where(id => (uint)MurmurHash.StringHash(id) % nodes == node);
    }
}
