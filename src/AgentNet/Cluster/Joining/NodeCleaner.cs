using AgentNet.Common;
using AgentNet.Storage;

namespace AgentNet.Joining;

/// <summary>Deletes the rows of nodes that have ended without deleting them. Instances that get a new address at each start would leave ever more.</summary>
internal sealed class NodeCleaner([OfNode] ActorSystem system, NodeStore nodes, Database database) : ILeaderJob
{
    private List<string> _absent = [];

    // The row of a removed node keeps it from adding itself, so it must stay for longer than the node may try that.
    public TimeSpan? Interval => database.IsPostgres ? 2 * Membership.AddTimeout : null;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var cluster = Cluster.Get(system);
        var stored = await nodes.FindAllAsync(cancellationToken);
        var absent = stored.Except(cluster.State.Members.Select(member => NodeId.Of(member.UniqueAddress))).ToList();
        var gone = absent.Intersect(_absent).ToList();
        if (gone.Count > 0) await nodes.DeleteOthersAsync(NodeId.Of(cluster.SelfUniqueAddress), gone, cancellationToken);
        _absent = [.. absent.Except(gone)];
    }
}
