using AgentNet.Agents;
using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Registry;
using AgentNet.Tasks;

namespace AgentNet.Durable;

/// <summary>
/// Wakes the held tasks of this program whenever its nodes have changed, since that is how an update arrives. A task whose code still does not fit is
/// held again. The oldest node of the program does it.
/// </summary>
internal sealed class HeldTaskReleaser(
    TaskClient tasks,
    AgentCatalog catalog,
    AgentRegistry registry,
    AgentNetOptions options,
    [OfNode] ActorSystem system,
    TimeProvider clock,
    ILogger<HeldTaskReleaser> logger) : BackgroundService
{
    private const int PageSize = 200;
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(10);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var cluster = Cluster.Get(system);
        HashSet<UniqueAddress> released = [];
        using var timer = new PeriodicTimer(PollInterval, clock);

        // The host stops the application if a service that is stopped by itself ends with an exception.
        await using var stop = stoppingToken.Register(timer.Dispose);
        while (await timer.WaitForNextTickAsync(CancellationToken.None))
        {
            // A node that is leaving counts until it is gone, because its code may hold a task until then.
            var nodes = cluster.State.Members
                .Where(member => member.HasRole(options.Service) && member.Status is not (MemberStatus.Joining or MemberStatus.WeaklyUp)).ToList();
            if (released.SetEquals(nodes.Select(node => node.UniqueAddress))) continue;

            var oldest = nodes.Where(node => node.Status == MemberStatus.Up).Order(Member.AgeOrdering).FirstOrDefault();
            if (oldest?.UniqueAddress != cluster.SelfUniqueAddress || !AreAgentsRunning()) continue;

            try
            {
                await NodeFitness.Of(system).Writers.WatchAsync("the release of held tasks", () => ReleaseAsync(stoppingToken));
                released = [.. nodes.Select(node => node.UniqueAddress)];
            }
            catch (Exception failure) when (failure is not OperationCanceledException || !stoppingToken.IsCancellationRequested)
            {
                logger.LogWarning(failure, "Held tasks could not be woken. Trying again in {Delay}.", RetryDelay);
                await Task.Delay(RetryDelay, clock, stoppingToken);
            }
        }
    }

    // During a rolling update, a new agent may have to wait until the old version has stopped.
    private bool AreAgentsRunning() => registry.IsUpdating
        || catalog.Agents.All(agent => registry.View.Agents.Any(one => one.Name == agent.Name && registry.StatusOf(one) != AgentStatus.Disconnected));

    /// <summary>Goes from the newest task to the oldest, so a task that is held again at once is not found twice.</summary>
    private async Task ReleaseAsync(CancellationToken cancellationToken)
    {
        var offered = catalog.Agents.SelectMany(agent => agent.Descriptor.Capabilities).Select(capability => capability.Name).ToHashSet();
        var (query, woken) = (new FindTasks { Held = true, Limit = PageSize }, 0);
        while (await tasks.FindAsync(query, cancellationToken) is [.., var last] page)
        {
            // An undo that crashes its process changes the nodes itself, and would be released forever.
            var own = page.Where(task => offered.Contains(task.Request.Capability) && task.Problem.Reason.HeldFor != Problem.UndoCrashed).ToList();
            if (own.Count > 0) await WaitForRoomAsync(cancellationToken);
            woken += (await Task.WhenAll(own.Select(task => TryWakeAsync(task.Request.Id, cancellationToken)))).Count(hasWoken => hasWoken);
            query = new FindTasks(query) { BeforeNumber = last.Number };
        }

        if (woken > 0) logger.LogInformation("The nodes of {Service} have changed, so {Count} held tasks try again.", options.Service, woken);
    }

    /// <summary>Far more tasks can be held than fit into the coordinator's memory.</summary>
    private async Task WaitForRoomAsync(CancellationToken cancellationToken)
    {
        while (await tasks.GetStatisticsAsync(cancellationToken) is var open && open.Pending + open.Waiting + open.Assigned + open.InProgress >= open.MaxOpen)
            await Task.Delay(PollInterval, clock, cancellationToken);
    }

    private async Task<bool> TryWakeAsync(string taskId, CancellationToken cancellationToken)
    {
        try
        {
            await tasks.StartAsync(taskId, cancellationToken);
            return true;
        }
        catch (AgentNetException refused) when (refused.Code is "task-started" or "unknown-task")
        {
            // An operator has woken or cancelled it meanwhile.
            return false;
        }
    }
}
