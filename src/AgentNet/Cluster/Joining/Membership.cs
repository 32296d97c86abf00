using System.Data.Common;
using System.Diagnostics;
using AgentNet.Common;
using AgentNet.Storage;
using Akka;

namespace AgentNet.Joining;

/// <summary>
/// Joins the node to its network, and checks that it stays a member. A node that the others have removed exits with
/// <see cref="DownedExitCode"/>, so that systemd or Kubernetes restarts it. So does one that can neither join nor wait for the store.
/// </summary>
internal sealed class Membership(
    [OfNode] ActorSystem system, AgentNetOptions options, NodeStore nodes, StoreLock storeLock, ProcessLock processLock, NetworkJoiner joiner,
    StoreWaiter waiter, SidecarDetector sidecar, DiscoveryStatus discovery, ReleaseProbe releases, CopyProbe copies, StoreProbe probe,
    IHostApplicationLifetime host, ILogger<Membership> logger) : BackgroundService
{
    public const int DownedExitCode = 75;

    /// <summary>The time in which a node that has joined must add itself to the store. Later, the store may have forgotten that it was removed.</summary>
    public static readonly TimeSpan AddTimeout = TimeSpan.FromMinutes(5);

    private static readonly TimeSpan JoinTimeout = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan JoinInterval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan DeleteTimeout = TimeSpan.FromSeconds(2);

    // The others wait only for "down-removal-margin" after they have removed this node.
    private static readonly TimeSpan CheckIntervalWhileUnreachable = TimeSpan.FromMilliseconds(200);

    private readonly Cluster _cluster = Cluster.Get(system);
    private readonly string _self = NodeId.Of(Cluster.Get(system).SelfUniqueAddress);
    private readonly Stopwatch _sinceStatus = Stopwatch.StartNew();
    private readonly Stopwatch _sinceJoining = Stopwatch.StartNew();
    private bool _isAdded;
    private bool _hasSidecar;

    private TimeSpan Interval => !_isAdded ? JoinInterval : _cluster.State.Unreachable.IsEmpty ? CheckInterval : CheckIntervalWhileUnreachable;

    /// <summary>Ends a node that must not belong to the network that it has found.</summary>
    public static Task ExitAsync(ActorSystem system, ILogger logger, string reason)
    {
        logger.LogCritical("This node cannot join its cluster, and exits with code {Code}. {Reason}", DownedExitCode, reason);
        return CoordinatedShutdown.Get(system).Run(CoordinatedShutdown.ClusterJoinUnsuccessfulReason.Instance);
    }

    public override Task StartAsync(CancellationToken cancellationToken)
    {
        CoordinatedShutdown.Get(system).AddTask(CoordinatedShutdown.PhaseBeforeActorSystemTerminate, "delete-node", DeleteRowsAsync);
        if (options.UsesBootstrap && NearestName.IsNear(options.Discovery!, "store"))
            logger.LogWarning("AgentNet:Discovery is '{Name}', so this node looks for a host of that name. Did you mean 'store'?", options.Discovery);
        return base.StartAsync(cancellationToken);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        for (var status = MemberStatus.Removed; !_cluster.IsTerminated; await Task.Delay(Interval, stoppingToken))
        {
            if (_cluster.SelfMember.Status != status || waiter.IsWaiting) _sinceStatus.Restart();
            status = _cluster.SelfMember.Status;
            if (status == MemberStatus.Removed) _sinceJoining.Restart();
            else waiter.End();
            try
            {
                if (status != MemberStatus.Removed) await CheckMembershipAsync(stoppingToken);
                else if (options.JoinsByStore || waiter.IsWaiting) await JoinAsync(stoppingToken);
            }
            catch (DbException)
            {
                // The database health check reports this. The next round tries again.
            }
            catch (AgentNetException closed) when (closed.Code is "store-moved" or "store-incomplete")
            {
                await ExitAsync(system, logger, closed.Message);
            }

            if (releases.Refusal is { } refusal && !storeLock.IsTaken && !waiter.MayWait) await ExitAsync(system, logger, refusal);
            if (copies.Refusal is { } mismatch) await ExitAsync(system, logger, mismatch);

            if (status is MemberStatus.Removed or MemberStatus.Joining or MemberStatus.WeaklyUp && _sinceStatus.Elapsed > JoinTimeout && !waiter.IsWaiting)
            {
                logger.LogError(
                    "This node could not join its cluster within {Seconds} s. It exits with code {Code}, to be restarted. {Advice}",
                    JoinTimeout.TotalSeconds, DownedExitCode, options.UsesBootstrap ? discovery.Advice : joiner.Advice);
                await CoordinatedShutdown.Get(system).Run(CoordinatedShutdown.ClusterJoinUnsuccessfulReason.Instance);
            }
        }
    }

    /// <summary>Joins any node that answers. If none does and no other node uses the store, this node forms the network.</summary>
    private async Task JoinAsync(CancellationToken cancellationToken)
    {
        // The status of a node that has formed the network changes in a moment. Platforms often stop all instances at once.
        if (storeLock.IsTaken || host.ApplicationStopping.IsCancellationRequested) return;

        await joiner.DialAsync(cancellationToken);
        if (joiner.TryTakeStore()) await FormAsync();
        else waiter.Continue();
    }

    private async Task FormAsync()
    {
        try
        {
            waiter.Reopen();
            waiter.End();
            _cluster.Join(_cluster.SelfAddress);
        }
        catch (Exception unusable) when (unusable is AgentNetException or DbException)
        {
            logger.LogError("This node cannot take over. It exits with code {Code}, to be restarted. {Reason}", DownedExitCode, unusable.Message);
            await CoordinatedShutdown.Get(system).Run(CoordinatedShutdown.ClusterJoinUnsuccessfulReason.Instance);
        }
    }

    private async Task CheckMembershipAsync(CancellationToken cancellationToken)
    {
        if (!_isAdded && _sinceJoining.Elapsed < AddTimeout)
        {
            if (!storeLock.IsTaken && !storeLock.TryTake(formsNetwork: false)) return;
            await nodes.AddAsync(_self, cancellationToken);
            processLock.Take(_cluster.SelfUniqueAddress);
            _isAdded = true;
        }

        if (sidecar.HasSidecar() != _hasSidecar)
        {
            await nodes.SetSidecarAsync(_self, !_hasSidecar, cancellationToken);
            _hasSidecar = !_hasSidecar;
        }

        var isMember = await probe.MeasureAsync(() => nodes.IsMemberAsync(_self, cancellationToken));
        if (isMember || _cluster.SelfMember.Status == MemberStatus.Down || _cluster.IsTerminated) return;

        logger.LogError("The other nodes could not reach this one in time, and have removed it. It exits with code {Code}, to be restarted.", DownedExitCode);
        _cluster.Down(_cluster.SelfAddress);
    }

    /// <summary>Without its row, the next node knows that this one will not return, and forms the network at once.</summary>
    private async Task<Done> DeleteRowsAsync()
    {
        // Replicas keep their addresses, and the last ones that stop have no majority to write with. A removed node should end quickly.
        var wasRemoved = CoordinatedShutdown.Get(system).ShutdownReason is CoordinatedShutdown.ClusterDowningReason;
        if (!options.IsReplicated && !wasRemoved)
            await nodes.DeleteAsync(_self).WaitAsync(DeleteTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return Done.Instance;
    }
}
