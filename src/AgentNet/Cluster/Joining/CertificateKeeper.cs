using System.Data.Common;
using AgentNet.Common;

namespace AgentNet.Joining;

/// <summary>Keeps the <see cref="CertificateList"/> current. The certificate of this node may be replaced, and a failover may lose its row.</summary>
internal sealed class CertificateKeeper([OfNode] ActorSystem system, AgentNetOptions options, CertificateList certificates) : BackgroundService
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (!options.UsesStoreDiscovery) return;

        var cluster = Cluster.Get(system);
        using var timer = new PeriodicTimer(Interval);
        while (await timer.WaitForNextTickAsync(stoppingToken) && !cluster.IsTerminated)
        {
            try
            {
                await certificates.RenewAsync(NodeId.Of(cluster.SelfUniqueAddress), stoppingToken);
            }
            catch (DbException)
            {
                // The database health check reports this. The next round tries again.
            }
        }
    }
}
