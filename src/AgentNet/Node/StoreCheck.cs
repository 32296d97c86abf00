using AgentNet.Common;
using AgentNet.Storage;
using AgentNet.Tasks;

namespace AgentNet.Node;

/// <summary>Stops a node that uses another store than its network: other nodes would never see what it stores.</summary>
internal sealed class StoreCheck([OfNode] ActorSystem system, TaskClient tasks, Database database, ILogger<StoreCheck> logger) : BackgroundService
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(2);

    protected override async Task ExecuteAsync(CancellationToken stop)
    {
        var network = (await Retry.WhileAsync(() => tasks.GetStatisticsAsync(stop), IsTemporary, RetryDelay, stop)).StoreId;
        if (network == database.StoreId) return;

        logger.LogCritical("This node uses another store than its cluster, and stops. Set AgentNet:Database, or on one machine AgentNet:DataFolder, to that of the cluster. (store-mismatch)");
        await CoordinatedShutdown.Get(system).Run(CoordinatedShutdown.ClusterJoinUnsuccessfulReason.Instance);
    }

    private static bool IsTemporary(Exception failure) => Retry.IsUnavailable(failure) || failure is AgentNetException { Code: NodeWait.Code };
}
