using AgentNet.Joining;
using AgentNet.Messages;
using Akka.Event;

namespace AgentNet.Tasks.Feed;

/// <summary>
/// Chooses this node's relay among the oldest nodes, and receives results from it. Those nodes follow all turns, since one of them is the next
/// coordinator. A node without a relay follows them too.
/// </summary>
internal sealed class RelayChooser : ReceiveActor, IWithTimers
{
    private static readonly TimeSpan RepeatInterval = TimeSpan.FromSeconds(5);

    private readonly Cluster _cluster = Cluster.Get(Context.System);
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly TaskResults _results;
    private readonly int _relayCount;
    private Member? _relay;
    private bool _awaitsState;

    public RelayChooser(TaskResults results, AgentNetOptions options)
    {
        _results = results;
        _relayCount = options.Tasks.Relays;

        Receive<ClusterEvent.CurrentClusterState>(Choose);
        Receive<ClusterEvent.IClusterDomainEvent>(_ =>
        {
            // A snapshot costs much in a large cluster, and it includes all events that arrive before it.
            if (!_awaitsState) _cluster.SendCurrentClusterState(Self);
            _awaitsState = true;
        });
        Receive<ResultsRelayed>(relayed =>
        {
            foreach (var end in relayed.Ends) results.Add(end.TaskId, end.Ended);
        });
        Receive<Repeat>(_ => results.AskRelayAgain());
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        _cluster.Subscribe(Self, typeof(ClusterEvent.IMemberEvent), typeof(ClusterEvent.IReachabilityEvent));
        Timers.StartPeriodicTimer("repeat", new Repeat(), RepeatInterval);
    }

    protected override void PostStop()
    {
        _cluster.Unsubscribe(Self);
        if (_relay is not null) _results.UseRelay(null);
    }

    private void Choose(ClusterEvent.CurrentClusterState state)
    {
        _awaitsState = false;
        var candidates = FindCandidates(state);
        if (_relay is null ? candidates.Count == 0 : candidates.Contains(_relay)) return;

        _relay = candidates.Count == 0 ? null : candidates[Random.Shared.Next(candidates.Count)];
        _log.Info("Receiving the events of tasks from {0}.", _relay is null ? "the coordinator" : NodeId.NameOf(_relay));
        _results.UseRelay(_relay is null ? null : new RelayClient(Context.ActorSelection(new RootActorPath(_relay.Address) / "user" / FeedRelay.Name), Self));
    }

    private List<Member> FindCandidates(ClusterEvent.CurrentClusterState state)
    {
        var oldest = state.Members.Where(member => member.Status == MemberStatus.Up || IsSelf(member))
            .Order(NodeRemover.OldestFirst).Take(_relayCount).ToList();
        if (oldest.Count < _relayCount || oldest.Exists(IsSelf)) return [];

        // The oldest node has the coordinator, so it is the last choice.
        var usable = oldest.FindAll(member => !state.Unreachable.Contains(member));
        if (usable.Count > 1) usable.Remove(oldest[0]);
        return usable;
    }

    private bool IsSelf(Member member) => member.UniqueAddress == _cluster.SelfUniqueAddress;

    private sealed record Repeat;
}
