using System.Diagnostics;
using AgentNet.Common;
using AgentNet.Storage;

namespace AgentNet.Joining;

/// <summary>Decides which nodes a new one tries to join, and when it may form the network instead.</summary>
internal sealed class NetworkJoiner(
    [OfNode] ActorSystem system, AgentNetOptions options, NodeStore nodes, StoreLock storeLock, CertificateList certificates, ReleaseProbe releases,
    CopyProbe copies)
{
    // The seeds need time to answer: a node that uses the wrong store by mistake sees no network there, and must not form a second one.
    private static readonly TimeSpan FirstSeedFormsAfter = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan OthersFormAfter = TimeSpan.FromSeconds(15);

    private readonly Cluster _cluster = Cluster.Get(system);
    private readonly Stopwatch _sinceStart = Stopwatch.StartNew();
    private List<Address> _contacts = [];
    private List<Address> _dialed = [];
    private string? _obstacle;

    /// <summary>Why the node has not joined yet, and what to do.</summary>
    public string Advice => releases.Refusal ?? (options.UsesStoreDiscovery ? _obstacle ?? AdviceForStore : AdviceForSeeds);

    private string Places => string.Join(", ", _contacts.Select(contact => $"{contact.Host}:{contact.Port}"));

    private string AdviceForSeeds =>
        $"If this happens again, compare AgentNet:Seeds and AgentNet:Certificate with those of the other nodes{(_contacts.Count == 0 ? "" : $" at {Places}")}.";

    private string AdviceForStore => _contacts.Count == 0
        ? "Another node uses the store. It is starting or stopping, or runs a release before 0.2c, which must stop first."
        : $"The nodes at {Places} use the store, and have not admitted this one at {_cluster.SelfAddress.Host}:{_cluster.SelfAddress.Port}. "
            + "Allow connections between these addresses in both directions. If an address is wrong, set AgentNet:Host.";

    private TimeSpan FormsAfter => options.Seeds.Length == 0 || _contacts.Count == 0
        ? TimeSpan.Zero
        : ToAddress(options.Seeds[0]).Equals(_cluster.SelfAddress) ? FirstSeedFormsAfter : OthersFormAfter;

    /// <summary>Asks the nodes that may be running to admit this one. Akka.NET keeps asking until one of them answers.</summary>
    public async Task DialAsync(CancellationToken cancellationToken)
    {
        if (!options.JoinsByStore) return;

        var places = options.UsesStoreDiscovery
            ? await FindRunningAsync(cancellationToken)
            : options.Seeds.Concat(await nodes.FindAddressesAsync(cancellationToken));
        _contacts = places.Select(ToAddress).Distinct().Where(address => !address.Equals(_cluster.SelfAddress)).ToList();
        var joinable = await releases.FindJoinableAsync(system, _contacts);
        if (!options.UsesStoreDiscovery) joinable = await copies.FindJoinableAsync(system, joinable);
        if (joinable.SequenceEqual(_dialed)) return;

        _dialed = joinable;
        _cluster.JoinSeedNodes(joinable);
    }

    /// <summary>Locks the store for a new network, if no other node uses it. The node must then join itself.</summary>
    public bool TryTakeStore() => copies.Refusal is null && _sinceStart.Elapsed >= FormsAfter && storeLock.TryTake(formsNetwork: true);

    // Rows alone are not enough: a copy of the database has those of the original, and the address of a dead node may be another program's by now.
    private async Task<IEnumerable<string>> FindRunningAsync(CancellationToken cancellationToken)
    {
        var running = await nodes.FindRunningAsync(cancellationToken);
        await certificates.RenewAsync(NodeId.Of(_cluster.SelfUniqueAddress), cancellationToken);
        var usable = running.FindAll(node => certificates.FindObstacle(node) is null);
        _obstacle = usable.Count == 0 && running is [var first, ..]
            ? $"The node at {NodeStore.AddressOf(first)} uses the store. {certificates.FindObstacle(first)}"
            : null;
        return usable.Select(NodeStore.AddressOf);
    }

    private Address ToAddress(string place) => Address.Parse($"{_cluster.SelfAddress.Protocol}://{_cluster.SelfAddress.System}@{place}");
}
