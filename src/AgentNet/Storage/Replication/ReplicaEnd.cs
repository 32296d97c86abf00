using AgentNet.Common;

namespace AgentNet.Storage.Replication;

/// <summary>Ends this process, to be restarted, when its replica can store nothing more.</summary>
internal sealed class ReplicaEnd([OfNode] ActorSystem system, Database database, ILogger<ReplicaEnd> log) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stop)
    {
        if (database.Replicas is not { } replicas) return;

        var reason = await replicas.Ended.WaitAsync(stop);
        log.LogCritical("This node ends, to be restarted. {Reason}", reason);
        _ = CoordinatedShutdown.Get(system).Run(CoordinatedShutdown.ClusterDowningReason.Instance);
    }
}
