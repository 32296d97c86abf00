using AgentNet.Storage;
using Akka.DependencyInjection;
using Akka.Discovery;
using Akka.Management.Cluster.Bootstrap;

namespace AgentNet.Joining;

/// <summary>Decides whether a node with Discovery joins others or forms the network. If many start at once, the store lets only one of them form it.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class JoinDecider(ActorSystem system, ClusterBootstrapSettings settings) : LowestAddressJoinDecider(system, settings)
{
    // The node with the lowest address goes first. But it may answer and still be unable to form the network, for lack of a permission for example.
    private static readonly TimeSpan OthersFormAfter = TimeSpan.FromSeconds(15);

    private readonly StoreLock _store = DependencyResolver.For(system).Resolver.GetService<StoreLock>();
    private readonly DiscoveryStatus _status = DependencyResolver.For(system).Resolver.GetService<DiscoveryStatus>();
    private readonly ReleaseProbe _releases = DependencyResolver.For(system).Resolver.GetService<ReleaseProbe>();
    private readonly CopyProbe _copies = DependencyResolver.For(system).Resolver.GetService<CopyProbe>();
    private readonly ActorSystem _system = system;
    private readonly Address _self = Cluster.Get(system).SelfAddress;
    private DateTimeOffset? _firstDecisionAt;

    public override async Task<IJoinDecision> Decide(SeedNodesInformation info)
    {
        _firstDecisionAt ??= info.CurrentTime;

        // Nodes with and without TLS cannot connect, so they belong to different networks. Akka.NET would try in a loop, without a pause.
        var foreign = info.SeedNodesObservations.Where(node => node.SourceAddress.Protocol != _self.Protocol).ToList();
        var contactPoints = info.ContactPoints.Except(foreign.Select(node => node.ContactPoint));
        var own = new SeedNodesInformation(info.CurrentTime, info.ContactPointsChangedAt, contactPoints, info.SeedNodesObservations.Except(foreign));

        var decision = own.HasSeedNodes ? await base.Decide(own) : ShouldForm(own) ? JoinSelf.Instance : KeepProbing.Instance;
        _status.Obstacle = Explain(decision, own) + (foreign.Count == 0
            ? ""
            : $" The nodes at {List(foreign.Select(node => node.ContactPoint))} were ignored: either all nodes have AgentNet:Certificate, or none.");
        if (decision is JoinOtherSeedNodes others)
        {
            var joinable = await _copies.FindJoinableAsync(_system, await _releases.FindJoinableAsync(_system, [.. others.SeedNodes]));
            decision = joinable.Count == 0 ? KeepProbing.Instance : new JoinOtherSeedNodes([.. joinable]);
        }

        return decision is KeepProbing || _store.TryTake(formsNetwork: decision is JoinSelf) ? decision : KeepProbing.Instance;
    }

    /// <summary>Requires more than half of the nodes, so that a network can restart without a lost machine.</summary>
    protected override bool HasEnoughContactPoints(SeedNodesInformation info) => info.SeedNodesObservations.Count > info.ContactPoints.Count / 2;

    private static string List(IEnumerable<ServiceDiscovery.ResolvedTarget> nodes) => string.Join(", ", nodes.Select(node => node.Host).Distinct().Order());

    private bool FindsSelf(SeedNodesInformation info) => info.SeedNodesObservations.Any(node => node.SourceAddress.Equals(_self));

    // The base class recognizes this node by a part of its address as text, so 10.0.0.1 would take itself for 10.0.0.11.
    private bool ShouldForm(SeedNodesInformation info)
    {
        if (!Settings.NewClusterEnabled || !HasEnoughContactPoints(info) || !FindsSelf(info)) return false;
        if (IsConfirmedCommunicationWithAllContactPointsRequired(info) && info.SeedNodesObservations.Count < info.ContactPoints.Count) return false;
        if (info.CurrentTime - _firstDecisionAt > OthersFormAfter) return true;

        var lowest = LowestAddressContactPoint(info);
        return IsPastStableMargin(info) && info.SeedNodesObservations.Any(node => node.ContactPoint.Equals(lowest) && node.SourceAddress.Equals(_self));
    }

    private string Explain(IJoinDecision decision, SeedNodesInformation info)
    {
        var silent = info.ContactPoints.Except(info.SeedNodesObservations.Select(node => node.ContactPoint));
        return decision switch
        {
            JoinOtherSeedNodes others =>
                $"It has found the cluster at {string.Join(", ", others.SeedNodes.Select(seed => $"{seed.Host}:{seed.Port}"))}, but was not admitted. "
                + "Check that it can reach these addresses, and that all certificates have the same authority.",
            JoinSelf => "Other nodes use its store, but it has not found them. Compare AgentNet:Discovery and AgentNet:ManagementPort with theirs.",
            _ when !HasEnoughContactPoints(info) && !silent.IsEmpty =>
                $"More than half of the nodes must answer at AgentNet:ManagementPort before they form a cluster, and these do not: {List(silent)}.",
            _ when !FindsSelf(info) => "AgentNet:Discovery finds no cluster, and not this node either. Check that it finds the address in AgentNet:Host.",
            _ => "It has waited for another node to form the cluster. Check the logs of the others.",
        };
    }
}
