using System.Data.Common;
using AgentNet.Common.Compatibility;
using AgentNet.Storage;
using AgentNet.Storage.Postgres;

namespace AgentNet.Joining;

/// <summary>Resizes this node's pool of connections when nodes join or leave, so that all of them fit into the limit of PostgreSQL.</summary>
internal sealed class ConnectionSharer : ReceiveActor, IWithTimers
{
    private static readonly TimeSpan SettlingTime = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(10);

    private readonly Cluster _cluster = Cluster.Get(Context.System);
    private readonly Database _database;
    private readonly ILogger<ConnectionSharer> _log;
    private bool _hasWarned;

    public ConnectionSharer(Database database, AgentNetOptions options, ILogger<ConnectionSharer> log)
    {
        _database = database;
        _log = log;
        Receive<ClusterEvent.IMemberEvent>(_ => Timers.StartSingleTimer("share", new Share(), SettlingTime));
        ReceiveAsync<Share>(_ => ShareAsync());
        if (options.Has(Change.ConnectionsFollowCluster) && (database.HasDefaultPool || database.StatedPoolSize is not null))
            _cluster.Subscribe(Self, ClusterEvent.InitialStateAsEvents, typeof(ClusterEvent.MemberUp), typeof(ClusterEvent.MemberRemoved));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    private async Task ShareAsync()
    {
        try
        {
            var share = await ConnectionShare.ReadAsync(_database, _cluster.State.Members.Count);
            if (share.StatedSize is null) _database.Connector.ResizePool(share.PoolSize);
            if (share.NeededLimit is { } needed && !_hasWarned)
            {
                _log.LogWarning(
                    "PostgreSQL allows {Limit} connections, and {Nodes} busy nodes need {Needed}. {Advice}",
                    share.Limit, share.Nodes, needed, share.StatedSize > share.PoolSize
                        ? "Lower or remove 'Maximum Pool Size' in AgentNet:Database."
                        : "Raise max_connections, or the limit of the role or database.");
            }

            _hasWarned = share.NeededLimit is not null;
        }
        catch (DbException)
        {
            Timers.StartSingleTimer("share", new Share(), RetryDelay);
        }
    }

    private sealed record Share;
}
