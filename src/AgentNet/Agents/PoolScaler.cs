using AgentNet.Common;
using AgentNet.Common.Compatibility;
using AgentNet.Messages;
using AgentNet.Pools;
using AgentNet.Registry;
using AgentNet.Tasks;

namespace AgentNet.Agents;

/// <summary>
/// Grows and shrinks the pools in AgentNet:Pools with their load, and those without a stated size with the cluster. The node of a pool's first agent
/// does so, since the leader may run another program with other settings.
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

    // A node that restarts, or is replaced in an update, changes no pool.
    private static readonly TimeSpan ShrinkDelay = TimeSpan.FromMinutes(1);

    // The registry does not show that an operator has taken back a size.
    private static readonly TimeSpan IntervalWhileStated = TimeSpan.FromSeconds(10);

    public static bool FollowsNodes(AgentDefinition pool, AgentNetOptions options) =>
        options.Has(Change.PoolsFollowCluster) && !pool.Identity.StatesInstances && options.RangeOf(pool.Name) is null;

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.WhenAll(catalog.Agents.Select(pool =>
        FollowsNodes(pool, options) ? FollowNodesAsync(pool, stoppingToken)
        : options.RangeOf(pool.Name) is { } range && range.Min != range.Max ? FollowLoadAsync(pool, range, stoppingToken)
        : Task.CompletedTask));

    private async Task FollowLoadAsync(AgentDefinition pool, InstanceRange range, CancellationToken stoppingToken)
    {
        PoolSizer? sizer = null;
        using var timer = new PeriodicTimer(Interval, clock);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            if (!IsInCharge(pool)) sizer = null;
            else await TryAsync(pool, () => ResizeAsync(pool.Name, sizer ??= new PoolSizer(range, clock), stoppingToken), stoppingToken);
        }
    }

    private async Task FollowNodesAsync(AgentDefinition pool, CancellationToken stoppingToken)
    {
        var (neededAt, isStated) = (clock.GetTimestamp(), false);
        using var timer = new PeriodicTimer(Interval, clock);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            var nodes = Cluster.Get(system).State.Members.Count(node => node.Status == MemberStatus.Up && node.HasRole(options.Service));
            var (size, wanted) = (registry.View.SizeOf(pool.Name), Math.Clamp(nodes, pool.Identity.Instances, AgentDefinition.MaxPoolSize));
            if (wanted >= size) neededAt = clock.GetTimestamp();
            if (IsInCharge(pool) && size > 0 && (wanted > size || clock.GetElapsedTime(neededAt) > ShrinkDelay))
            {
                // Asking for the present size changes nothing, and tells whether the operator's size still holds.
                var next = isStated ? size : wanted;
                await TryAsync(pool, async () => isStated = !await FitAsync(pool.Name, size, next, stoppingToken), stoppingToken);
            }

            timer.Period = isStated ? IntervalWhileStated : Interval;
        }
    }

    private bool IsInCharge(AgentDefinition pool) => registry.View.Find(pool.FirstId)?.Node == NodeId.Of(Cluster.Get(system).SelfUniqueAddress);

    private async Task TryAsync(AgentDefinition pool, Func<Task> resize, CancellationToken stoppingToken)
    {
        try
        {
            await resize();
        }
        catch (Exception failure) when (failure is not OperationCanceledException || !stoppingToken.IsCancellationRequested)
        {
            logger.LogWarning("The pool {Pool} could not be resized. Trying again: {Reason}", pool.Name, failure.Message);
        }
    }

    /// <summary>Returns false if an operator has set the size.</summary>
    private async Task<bool> FitAsync(string pool, int size, int wanted, CancellationToken stoppingToken)
    {
        if (wanted == size) return await agents.TryScaleAsync(pool, size, isForNodes: true, stoppingToken) is null;

        var next = wanted > size
            ? await admission.AdmitPoolAsync(pool, wanted, minSize: size, stoppingToken)
            : (await tasks.AskAsync<PoolDemand>(new GetPoolDemand { Pool = pool }, stoppingToken)).Needed.Append(wanted).Where(number => number <= size).Max();
        return next == size || await agents.TryScaleAsync(pool, next, isForNodes: true, stoppingToken) is null;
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
