namespace AgentNet.Joining;

/// <summary>Logs in plain words when other nodes join, leave or stop answering.</summary>
internal sealed class MemberLog : ReceiveActor
{
    private readonly Cluster _cluster = Cluster.Get(Context.System);
    private bool _hasAdvisedSize;

    public MemberLog(AgentNetOptions options, ILogger<MemberLog> logger)
    {
        Receive<ClusterEvent.MemberUp>(joined =>
        {
            logger.LogInformation("{Node} has joined the cluster.", NodeId.NameOf(joined.Member));
            if (_hasAdvisedSize || options.ClusterSize > ClusterTimers.SmallCluster || _cluster.State.Members.Count <= ClusterTimers.SmallCluster) return;

            _hasAdvisedSize = true;
            logger.LogWarning(
                "The cluster has over {Count} nodes, and this node has the timers of a smaller one. Set AgentNet:ClusterSize on all nodes.",
                ClusterTimers.SmallCluster);
        });

        // Akka.NET reports an unreachable node a second time just before it removes the node.
        Receive<ClusterEvent.UnreachableMember>(IsStillMember, silent => logger.LogWarning(
            "{Node} at {Host}:{Port} does not answer. If this lasts, the store decides which nodes continue.", NodeId.NameOf(silent.Member), silent.Member.Address.Host, silent.Member.Address.Port));
        Receive<ClusterEvent.ReachableMember>(back => logger.LogInformation("{Node} answers again.", NodeId.NameOf(back.Member)));
        Receive<ClusterEvent.MemberRemoved>(gone =>
        {
            // A node that ends reports all others as removed.
            if (_cluster.IsTerminated && gone.Member.UniqueAddress != _cluster.SelfUniqueAddress) return;

            if (gone.PreviousStatus == MemberStatus.Down) logger.LogWarning("{Node} was removed from the cluster. Other nodes take over its tasks and agents.", NodeId.NameOf(gone.Member));
            else logger.LogInformation("{Node} has left the cluster.", NodeId.NameOf(gone.Member));
        });
    }

    protected override void PreStart() =>
        _cluster.Subscribe(Self, ClusterEvent.SubscriptionInitialStateMode.InitialStateAsEvents, typeof(ClusterEvent.IMemberEvent), typeof(ClusterEvent.ReachabilityEvent));

    protected override void PostStop() => _cluster.Unsubscribe(Self);

    private bool IsStillMember(ClusterEvent.UnreachableMember silent) =>
        silent.Member.Status != MemberStatus.Down && _cluster.State.Members.Contains(silent.Member);
}
