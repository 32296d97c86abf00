namespace AgentNet.Joining;

/// <summary>Logs in plain words when other nodes join, leave or stop answering.</summary>
internal sealed class MemberLog : ReceiveActor
{
    private readonly Cluster _cluster = Cluster.Get(Context.System);

    public MemberLog(ILogger<MemberLog> logger)
    {
        Receive<ClusterEvent.MemberUp>(joined => logger.LogInformation("{Node} has joined the cluster.", NodeId.NameOf(joined.Member)));

        // Akka.NET reports an unreachable node a second time just before it removes the node.
        Receive<ClusterEvent.UnreachableMember>(silent => silent.Member.Status != MemberStatus.Down, silent => logger.LogWarning(
            "{Node} at {Host}:{Port} does not answer. If this lasts, the store decides which nodes continue.", NodeId.NameOf(silent.Member), silent.Member.Address.Host, silent.Member.Address.Port));
        Receive<ClusterEvent.ReachableMember>(back => logger.LogInformation("{Node} answers again.", NodeId.NameOf(back.Member)));
        Receive<ClusterEvent.MemberRemoved>(gone =>
        {
            if (gone.PreviousStatus == MemberStatus.Down) logger.LogWarning("{Node} was removed from the cluster. Other nodes take over its tasks and agents.", NodeId.NameOf(gone.Member));
            else logger.LogInformation("{Node} has left the cluster.", NodeId.NameOf(gone.Member));
        });
    }

    protected override void PreStart() =>
        _cluster.Subscribe(Self, ClusterEvent.SubscriptionInitialStateMode.InitialStateAsEvents, typeof(ClusterEvent.IMemberEvent), typeof(ClusterEvent.ReachabilityEvent));

    protected override void PostStop() => _cluster.Unsubscribe(Self);
}
