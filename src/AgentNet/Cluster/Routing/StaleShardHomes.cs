using AgentNet.Agents;
using Akka.Dispatch.SysMsg;
using Akka.Remote;

namespace AgentNet.Routing;

/// <summary>
/// Makes the node's regions forget shards on a removed node. If a shard is placed on a node that has just gone silent, regions learn of that place only
/// after the node's removal. Akka.NET then watches it like a system outside the cluster, and would need another 12 s to report that it is gone.
/// </summary>
/// <remarks>A region that forgets too much only asks its coordinator again. The application's own actors are left alone.</remarks>
internal sealed class StaleShardHomes : ReceiveActor, IWithTimers
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(500);

    // Sharding repeats a write that waits for the removed node after 5 s, and answers then.
    private const int ChecksPerRemoval = 30;

    private readonly Cluster _cluster = Cluster.Get(Context.System);
    private int _checksLeft;

    public StaleShardHomes(AgentRegions regions)
    {
        var remoteWatcher = ((IRemoteActorRefProvider)((ExtendedActorSystem)Context.System).Provider).RemoteWatcher;
        Receive<ClusterEvent.MemberRemoved>(_ =>
        {
            _checksLeft = ChecksPerRemoval;
            remoteWatcher.Tell(RemoteWatcher.Stats.Empty);
        });
        Receive<Check>(_ => remoteWatcher.Tell(RemoteWatcher.Stats.Empty));
        Receive<RemoteWatcher.Stats>(stats =>
        {
            var members = _cluster.State.Members.Select(member => member.Address).ToHashSet();
            foreach (var (watched, watcher) in stats.WatchingRefs)
            {
                if (members.Contains(watched.Path.Address) || !regions.Contains(watcher)) continue;

                ((IInternalActorRef)watcher).SendSystemMessage(new DeathWatchNotification(watched, existenceConfirmed: false, addressTerminated: true));
            }

            if (--_checksLeft > 0) Timers.StartSingleTimer(nameof(Check), new Check(), CheckInterval);
        });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart() =>
        _cluster.Subscribe(Self, ClusterEvent.SubscriptionInitialStateMode.InitialStateAsEvents, typeof(ClusterEvent.MemberRemoved));

    protected override void PostStop() => _cluster.Unsubscribe(Self);

    private sealed record Check;
}
