using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Pools;
using AgentNet.Registry;
using AgentNet.Tasks;

namespace AgentNet.Agents;

/// <summary>
/// Grows and shrinks the pools in AgentNet:Pools. The node of a pool's first agent does so, since the leader may run another program with other settings.
/// </summary>
internal sealed class PoolScaler(
    [OfNode] ActorSystem system,
    AgentNetOptions options,
    AgentCatalog catalog,
    AgentRegistry registry,
    AgentClient agents,
    AgentAdmission admission,
    TaskClient tasks,
    TimeProvider clock,
    ILogger<PoolScaler> logger) : BackgroundService
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.WhenAll(catalog.Agents.Select(pool => FollowAsync(pool, stoppingToken)));

    private async Task FollowAsync(AgentDefinition pool, CancellationToken stoppingToken)
    {
        if (options.RangeOf(pool.Name) is not { } range || range.Min == range.Max) return;

        var self = NodeId.Of(Cluster.Get(system).SelfUniqueAddress);
        PoolSizer? sizer = null;
        using var timer = new PeriodicTimer(Interval, clock);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            try
            {
                if (registry.View.Find(pool.FirstId)?.Node != self) sizer = null;
                else await ResizeAsync(pool.Name, sizer ??= new PoolSizer(range, clock), stoppingToken);
            }
            catch (Exception failure) when (failure is not OperationCanceledException || !stoppingToken.IsCancellationRequested)
            {
                logger.LogWarning("The pool {Pool} could not be resized. Trying again: {Reason}", pool.Name, failure.Message);
            }
        }
    }

    private async Task ResizeAsync(string pool, PoolSizer sizer, CancellationToken stoppingToken)
    {
        var demand = await tasks.AskAsync<PoolDemand>(new GetPoolDemand { Pool = pool }, stoppingToken);

        // The coordinator's node may not have seen the last change yet.
        if (demand.Size != registry.View.SizeOf(pool)) return;

        var size = sizer.Decide(demand);
        if (size == demand.Size) return;
        if (size > demand.Size) size = await admission.AdmitPoolAsync(pool, size, minSize: demand.Size + 1, stoppingToken);

        await agents.ScaleAsync(pool, size, stoppingToken);
        logger.LogInformation("Scaled the pool {Pool} from {Before} to {Size} agents.", pool, demand.Size, size);
    }
}
