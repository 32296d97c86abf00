using System.Data.Common;
using System.Diagnostics;
using AgentNet.Storage;

namespace AgentNet.Joining;

/// <summary>
/// Joins the node to its network, and checks that it stays a member. A node that cannot join, or that the others have removed, exits with
/// <see cref="DownedExitCode"/>, so that systemd or Kubernetes restarts it.
/// </summary>
internal sealed class Membership(
    ActorSystem system, AgentNetOptions options, NodeStore nodes, StoreLock storeLock, ProcessLock processLock, DiscoveryStatus discovery,
    ILogger<Membership> logger) : BackgroundService
{
    public const int DownedExitCode = 75;

    private static readonly TimeSpan JoinTimeout = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan JoinInterval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    // The others wait only for "down-removal-margin" after they have removed this node.
    private static readonly TimeSpan CheckIntervalWhileUnreachable = TimeSpan.FromMilliseconds(200);

    // The seeds need time to answer: a node that uses the wrong store by mistake sees no network there, and must not form a second one.
    // After a restart of the database, running nodes need a second to take their lock on the store again.
    private static readonly TimeSpan FirstSeedFormsAfter = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan OthersFormAfter = TimeSpan.FromSeconds(15);

    private readonly Cluster _cluster = Cluster.Get(system);
    private readonly string _self = NodeId.Of(Cluster.Get(system).SelfUniqueAddress);
    private readonly Stopwatch _sinceStatus = Stopwatch.StartNew();
    private IReadOnlyList<Address> _contacts = [];
    private bool _isAdded;

    private TimeSpan Interval => !_isAdded ? JoinInterval : _cluster.State.Unreachable.IsEmpty ? CheckInterval : CheckIntervalWhileUnreachable;

    private string AdviceForSeeds => "If this happens again, compare AgentNet:Seeds and AgentNet:Certificate with those of the other nodes"
        + (_contacts.Count == 0 ? "." : $" at {string.Join(", ", _contacts.Select(contact => contact.HostPort()))}.");

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        for (var status = MemberStatus.Removed; !_cluster.IsTerminated; await Task.Delay(Interval, stoppingToken))
        {
            if (_cluster.SelfMember.Status != status) _sinceStatus.Restart();
            status = _cluster.SelfMember.Status;
            try
            {
                if (status != MemberStatus.Removed) await CheckMembershipAsync(stoppingToken);
                else if (options.Seeds.Length > 0) await JoinAsync(stoppingToken);
            }
            catch (DbException)
            {
                // The database health check reports this. The next round tries again.
            }

            if (status is MemberStatus.Removed or MemberStatus.Joining or MemberStatus.WeaklyUp && _sinceStatus.Elapsed > JoinTimeout)
            {
                logger.LogError(
                    "This node could not join its network within {Seconds} s. It exits with code {Code}, to be restarted. {Advice}",
                    JoinTimeout.TotalSeconds, DownedExitCode, options.Discovery is null ? AdviceForSeeds : discovery.Advice);
                await CoordinatedShutdown.Get(system).Run(CoordinatedShutdown.ClusterJoinUnsuccessfulReason.Instance);
            }
        }
    }

    /// <summary>Joins any node that answers. If none does and no other node uses the store, this node forms the network.</summary>
    private async Task JoinAsync(CancellationToken cancellationToken)
    {
        // This node has just formed the network. Its status changes in a moment.
        if (storeLock.IsTaken) return;

        var seeds = options.Seeds.Select(ToAddress).ToList();
        var contacts = seeds.Union((await nodes.FindAddressesAsync(cancellationToken)).Select(ToAddress)).Where(address => !address.Equals(_cluster.SelfAddress)).ToList();
        if (!contacts.SequenceEqual(_contacts))
        {
            _contacts = contacts;
            _cluster.JoinSeedNodes(contacts);
        }

        var formsAfter = contacts.Count == 0 ? TimeSpan.Zero : seeds[0].Equals(_cluster.SelfAddress) ? FirstSeedFormsAfter : OthersFormAfter;
        if (_sinceStatus.Elapsed >= formsAfter && storeLock.TryTake(formsNetwork: true)) _cluster.Join(_cluster.SelfAddress);

        Address ToAddress(string place) => Address.Parse($"{_cluster.SelfAddress.Protocol}://{_cluster.SelfAddress.System}@{place}");
    }

    private async Task CheckMembershipAsync(CancellationToken cancellationToken)
    {
        if (!_isAdded)
        {
            if (!storeLock.IsTaken && !storeLock.TryTake(formsNetwork: false)) return;
            await nodes.AddAsync(_self, cancellationToken);
            processLock.Take(_cluster.SelfUniqueAddress);
            _isAdded = true;
        }

        if (await nodes.IsMemberAsync(_self, cancellationToken) || _cluster.SelfMember.Status == MemberStatus.Down) return;

        logger.LogError("The other nodes could not reach this one and have removed it. It exits with code {Code}, to be restarted.", DownedExitCode);
        _cluster.Down(_cluster.SelfAddress);
    }
}
