using System.Data.Common;
using System.Diagnostics;
using AgentNet.Common;
using AgentNet.Storage;
using Akka.Cluster.SBR;
using Akka.DependencyInjection;

namespace AgentNet.Joining;

/// <summary>
/// Removes unreachable nodes from the cluster, but only those that the store has removed first. So only one side of a partition continues.
/// </summary>
internal sealed class NodeRemover : ReceiveActor, IWithTimers
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan IntervalWhileUnreachable = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan ConfirmationLifetime = TimeSpan.FromSeconds(2);

    // A minority without the database is most likely cut off from everything, and its tasks already run elsewhere.
    private static readonly TimeSpan MinorityTimeout = TimeSpan.FromSeconds(30);

    public static readonly Comparer<Member> OldestFirst = Comparer<Member>.Create((one, other) => one.Equals(other) ? 0 : one.IsOlderThan(other) ? -1 : 1);

    private readonly Cluster _cluster;
    private readonly SplitBrainResolverSettings _settings;
    private readonly TimeSpan _margin;
    private readonly UnreachableNodes _unreachable;
    private readonly NodeStore _nodes;
    private readonly ILogger<NodeRemover> _logger;
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly Stopwatch _undecided = new();
    private readonly Dictionary<string, TimeSpan> _confirmedAt = [];

    /// <param name="margin">How long the removed nodes have to end, before their agents and singletons start on the others.</param>
    public NodeRemover(
        Cluster cluster, SplitBrainResolverSettings settings, TimeSpan margin, UnreachableNodes unreachable, NodeStore nodes, ILogger<NodeRemover> logger)
    {
        (_cluster, _settings, _margin, _unreachable, _nodes, _logger) = (cluster, settings, margin, unreachable, nodes, logger);
        Receive<ClusterEvent.UnreachableMember>(_ => Timers.StartSingleTimer("check", new Check(), TimeSpan.Zero));
        Receive<string>(confirmed => _confirmedAt[confirmed] = _clock.Elapsed);
        ReceiveAsync<Check>(async _ =>
        {
            await CheckAsync();
            StartTimer();
        });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        Context.ActorOf(DependencyResolver.For(Context.System).Props<CrashWatcher>(), "crashes");
        Context.ActorOf(DependencyResolver.For(Context.System).Props<LaggardRemover>(_margin), "laggards");
        Context.ActorOf(DependencyResolver.For(Context.System).Props<RollCaller>(_margin), "roll-call");
        Context.ActorOf(Props.Create<GossipWitness>(_cluster), GossipWitness.Name);
        Context.System.EventStream.Subscribe(Self, typeof(ClusterEvent.UnreachableMember));
        StartTimer();
    }

    // Once the store has been asked, a shorter interval would only repeat its errors.
    private void StartTimer() =>
        Timers.StartSingleTimer("check", new Check(), _cluster.State.Unreachable.IsEmpty || _undecided.IsRunning ? Interval : IntervalWhileUnreachable);

    private async Task CheckAsync()
    {
        var state = _cluster.State;
        if (state.Unreachable.IsEmpty) _confirmedAt.Clear();
        else if (Equals(state.Leader, _cluster.SelfAddress)) AskWitness(state);

        // Members with another status are leaving the cluster already.
        var members = state.Members.Where(member => member.Status is not (MemberStatus.Down or MemberStatus.Exiting)).ToList();
        List<SeenNode> seen = state.Unreachable.IsEmpty ? [] : [.. members.Order(OldestFirst).Select(member => See(member, state))];
        var ids = _unreachable.FindLost(seen, _clock.Elapsed, NodeFitness.Of(_cluster.System).IsLate);
        var lost = members.FindAll(member => ids.Contains(IdOf(member)));
        if (_settings.DownAllWhenUnstable > TimeSpan.Zero && _unreachable.UnstableFor > _settings.DowningStableAfter + _settings.DownAllWhenUnstable)
        {
            _logger.LogError("The connections between the nodes have kept changing for {Seconds:0} s. All nodes end, as akka:cluster:split-brain-resolver:down-all-when-unstable requires.", _unreachable.UnstableFor.TotalSeconds);
            Down(members);
        }
        else if (lost.Count == 0)
        {
            _undecided.Reset();
        }
        else if (Equals(state.Leader, _cluster.SelfAddress))
        {
            _undecided.Start();
            await RemoveAsync(members, lost);
        }
    }

    private void AskWitness(ClusterEvent.CurrentClusterState state)
    {
        var others = state.Members.Except(state.Unreachable).Remove(_cluster.SelfMember);
        if (others.IsEmpty) return;

        var witness = Context.ActorSelection((Self.Path / GossipWitness.Name).ToStringWithAddress(others[Random.Shared.Next(others.Count)].Address));
        foreach (var member in state.Unreachable.Where(member => !state.SeenBy.Contains(member.Address))) witness.Tell(IdOf(member));
    }

    private async Task RemoveAsync(List<Member> members, List<Member> lost)
    {
        var voters = members.FindAll(member => member.Status is MemberStatus.Up or MemberStatus.Leaving);
        var reachable = voters.Except(lost).Count();
        try
        {
            // If the other side was faster, it has removed this node, which then ends by itself.
            if (await _nodes.TryRemoveAsync(IdOf(_cluster.SelfMember), lost.Select(IdOf))) await DownAfterMarginAsync(lost);
        }
        catch (DbException away)
        {
            _logger.LogWarning("{Count} nodes cannot be reached, and the database, which decides which nodes continue, does not answer: {Reason}", lost.Count, away.Message);
            if (reachable * 2 < voters.Count && _undecided.Elapsed > MinorityTimeout) Down(members.Except(lost));
        }
    }

    private async Task DownAfterMarginAsync(List<Member> lost)
    {
        await Task.Delay(_margin);

        // Meanwhile a new process may have replaced one at its address.
        Down(lost.Where(_cluster.State.Members.Contains));
    }

    // This node itself comes last, since it may end at once.
    private void Down(IEnumerable<Member> members)
    {
        foreach (var member in members.OrderBy(member => member.Equals(_cluster.SelfMember))) _cluster.Down(member.Address);
    }

    private SeenNode See(Member member, ClusterEvent.CurrentClusterState state)
    {
        // The state never lists this node as unreachable.
        var isReachable = member.UniqueAddress == _cluster.SelfUniqueAddress
            ? state.Unreachable.All(other => !HasGossip(other, state) || _cluster.FailureDetector.IsAvailable(other.Address))
            : !state.Unreachable.Contains(member);
        return new SeenNode(IdOf(member), isReachable, HasGossip(member, state));
    }

    private bool HasGossip(Member member, ClusterEvent.CurrentClusterState state) =>
        state.SeenBy.Contains(member.Address) || (_confirmedAt.TryGetValue(IdOf(member), out var at) && _clock.Elapsed - at < ConfirmationLifetime);

    private static string IdOf(Member member) => NodeId.Of(member.UniqueAddress);

    private sealed record Check;
}
