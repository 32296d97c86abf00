using System.Data.Common;
using System.Diagnostics;
using AgentNet.Common;
using AgentNet.Storage;
using Akka.Remote;

namespace AgentNet.Joining;

/// <summary>
/// The last resort for an unfit node that still answers late. Sharding needs an answer from each member to place an agent, so such a node delays all
/// others for as long as it is a member.
/// </summary>
internal sealed class LaggardRemover : ReceiveActor
{
    // The load that has made one node late may move on to the next.
    private static readonly TimeSpan BetweenRemovals = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan TimeToBeWell = TimeSpan.FromSeconds(3);

    private readonly Cluster _cluster = Cluster.Get(Context.System);
    private readonly NodeFitness _fitness = NodeFitness.Of(Context.System);
    private long? _removedAt;

    /// <param name="margin">How long the removed node has to end, before its agents and singletons start on the others.</param>
    public LaggardRemover(TimeSpan margin, NodeStore nodes, ILogger<LaggardRemover> logger)
    {
        Receive<ClusterEvent.MemberDowned>(downed =>
        {
            if (_fitness.View.Nodes.Any(node => node.Report.IsUnfit && node.Id == NodeId.Of(downed.Member.UniqueAddress)))
                _removedAt = Stopwatch.GetTimestamp();
        });
        ReceiveAsync<NodeFitness.Checked>(async _ =>
        {
            if (_fitness.WellFor < TimeToBeWell || (_removedAt is { } last && Stopwatch.GetElapsedTime(last) < BetweenRemovals)) return;
            if (_fitness.View.FindLaggard(_fitness.Self) is not { } laggard || !await TryRemoveAsync(nodes, laggard.Id)) return;

            _removedAt = Stopwatch.GetTimestamp();
            logger.LogWarning(
                "{Node} {Symptom} although it gets no work, and delays the other nodes. It is removed from the cluster, and exits to be restarted. {Detail}",
                laggard.Name, laggard.Report.Complaint, laggard.Report.Detail);
            await Task.Delay(margin);
            Down(laggard.Id);
        });
    }

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe(Self, typeof(NodeFitness.Checked));
        Context.System.EventStream.Subscribe(Self, typeof(ClusterEvent.MemberDowned));
    }

    private async Task<bool> TryRemoveAsync(NodeStore nodes, string laggard)
    {
        try
        {
            return await nodes.TryRemoveAsync(_fitness.Self, [laggard]);
        }
        catch (DbException)
        {
            // Without the database, this node is no better off.
            return false;
        }
    }

    private void Down(string node)
    {
        if (_cluster.State.Members.FirstOrDefault(member => NodeId.Of(member.UniqueAddress) == node) is not { } found) return;

        // As in CrashWatcher: the leader removes only members that are unreachable.
        _cluster.Down(found.Address);
        Context.System.EventStream.Publish(new QuarantinedEvent(found.Address, found.UniqueAddress.Uid));
    }
}
