using System.Data.Common;
using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Storage;

namespace AgentNet.Joining;

/// <summary>
/// Removes a silent node of a large cluster, in a time that does not grow with the cluster. Only five nodes watch each node, so gossip needs long to
/// show on which side of a partition a node is. Instead, a watcher asks all members to probe the silent node themselves.
/// </summary>
internal sealed class RollCaller : ReceiveActor, IWithTimers
{
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(1.5);
    private static readonly TimeSpan AnswerTimeout = 2 * ProbeTimeout;
    private static readonly TimeSpan LookAgainAfter = TimeSpan.FromSeconds(0.5);

    private readonly Cluster _cluster = Cluster.Get(Context.System);
    private readonly ActorPath _path = Context.Self.Path;

    /// <param name="margin">How long the removed node has to end, before its agents and singletons start on the others.</param>
    public RollCaller(TimeSpan margin, AgentNetOptions options, NodeStore nodes, ILogger<RollCaller> logger)
    {
        // A node without the setting answers too, since the others may have got it first.
        Receive<ProbeNode>(probe => ProbeAsync(probe.Node).PipeTo(Sender));
        if (options.ClusterSize > ClusterTimers.SmallCluster) Context.System.EventStream.Subscribe(Self, typeof(ClusterEvent.UnreachableMember));
        Receive<ClusterEvent.UnreachableMember>(silent => Look(silent.Member));
        Receive<Member>(silent =>
        {
            if (_cluster.State.Unreachable.FirstOrDefault(silent.Equals) is { } still) Look(still);
        });

        // The first node to miss it may lack the setting, and so have a quicker detector but call no roll.
        void Look(Member silent)
        {
            if (silent.Status != MemberStatus.Up) return;
            if (!_cluster.FailureDetector.IsAvailable(silent.Address)) _ = RemoveAsync(silent);
            else if (_cluster.FailureDetector.IsMonitoring(silent.Address)) Timers.StartSingleTimer(silent.UniqueAddress, silent, LookAgainAfter);
        }

        async Task RemoveAsync(Member silent)
        {
            var id = NodeId.Of(silent.UniqueAddress);
            try
            {
                if (!await IsSilentForMostAsync(silent) || !await nodes.TryRemoveAsync(NodeId.Of(_cluster.SelfUniqueAddress), [id])) return;
            }
            catch (DbException)
            {
                // The NodeRemover tries again, and reports the error.
                return;
            }

            logger.LogWarning("{Node} does not answer most of the other nodes, and is removed from the cluster.", NodeId.NameOf(silent));
            await Task.Delay(margin);

            // Meanwhile a new process may have replaced it at its address.
            if (_cluster.State.Members.Contains(silent)) _cluster.Down(silent.Address);
        }
    }

    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>A node that reaches the silent one answers before all that wait for their probe's timeout.</summary>
    private async Task<bool> IsSilentForMostAsync(Member silent)
    {
        var members = _cluster.State.Members.Where(member => member.Status is MemberStatus.Up or MemberStatus.Leaving).ToList();
        var probe = new ProbeNode { Node = NodeId.Of(silent.UniqueAddress) };
        var answers = members.Where(member => !member.Equals(silent) && NodeId.FormatOf(member) >= Feature.Fitness)
            .Select(member => CallerOn(member).AskOrNullAsync<NodeProbed>(probe, AnswerTimeout, CancellationToken.None));
        var confirmations = 0;
        await foreach (var answer in Task.WhenEach(answers))
        {
            if (await answer is not { } probed) continue;
            if (!probed.IsSilent) return false;
            if (2 * ++confirmations > members.Count) return true;
        }

        return false;
    }

    private async Task<NodeProbed> ProbeAsync(string node)
    {
        // A node that has no such actor answers too.
        var member = _cluster.State.Members.FirstOrDefault(member => NodeId.Of(member.UniqueAddress) == node);
        var answer = member is null ? null : await CallerOn(member).AskOrNullAsync<ActorIdentity>(new Identify(null), ProbeTimeout, CancellationToken.None);
        return new NodeProbed { IsSilent = member is not null && answer is null };
    }

    private ActorSelection CallerOn(Member member) => _cluster.System.ActorSelection(_path.ToStringWithAddress(member.Address));
}
