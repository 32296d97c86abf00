using AgentNet.Agents;
using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Models.Replays;
using AgentNet.Models.Teams;
using AgentNet.People;
using AgentNet.Registry;
using AgentNet.Tasks;
using AgentNet.Tasks.Inputs;
using Akka.Actor;
using Akka.Cluster;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace AgentNet.Models.Updates;

/// <summary>
/// Finds the tasks of keyed members that would wait forever: an update has removed their agent, and has taken it out of
/// their team. Cancelling such a task wakes its team, which finishes its work. One node of the program does it.
/// </summary>
internal sealed class RetiredMemberFinder(IServiceProvider services, TimeProvider clock, ILogger<RetiredMemberFinder> logger) : BackgroundService
{
    private const int PageSize = 200;
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(5);

    private TaskClient Tasks => services.GetRequiredService<TaskClient>();

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(PollInterval, clock);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            var (cluster, registry) = (Cluster.Get(NodeSystem.In(services)), services.GetRequiredService<AgentRegistry>());

            // During a rolling update, the team might wake in its earlier version.
            if (cluster.State.RoleLeader(services.GetRequiredService<AgentNetOptions>().Service) != cluster.SelfAddress || registry.IsUpdating) continue;
            try
            {
                foreach (var work in (await Tasks.GetStatisticsAsync(stoppingToken)).Capabilities.Where(work => work.Queued > 0))
                {
                    var isOffered = registry.View.Offering(work.Name).Any(agent => registry.StatusOf(agent) != AgentStatus.Disconnected);
                    if (!isOffered && !work.Name.StartsWith('.') && work.Name != Question.Capability) await ReleaseAsync(work.Name, stoppingToken);
                }
            }
            catch (Exception failure) when (!stoppingToken.IsCancellationRequested)
            {
                logger.LogDebug(failure, "The tasks of removed members could not be found. Trying again in {Delay}.", PollInterval);
            }
        }
    }

    private async Task ReleaseAsync(string capability, CancellationToken stop)
    {
        Dictionary<string, bool> hasLeft = [];
        var query = new FindTasks { Capability = capability, States = { TaskState.Pending }, Limit = PageSize };
        while (await Tasks.FindAsync(query, stop) is [.., var last] page)
        {
            // The capability is not that of an agent with a model.
            if (!page.Any(task => ChatInput.Is(task.Request.Input))) return;

            // One that sleeps still waits for its answer, and only its own agent can run its undos.
            var stuck = page.Where(task => task is { AsleepSince: 0, Undo: null or { Pool: "" }, Request: { ParentId: not "" } request }
                && ChatInput.Is(request.Input) && AgentId.IsConversation(request.Agent)).ToList();

            foreach (var task in stuck)
            {
                var team = (await Tasks.GetAsync(task.Request.ParentId, stop)).Request.Capability;
                if (!hasLeft.TryGetValue(team, out var isRetired)) hasLeft[team] = isRetired = await HasLeftAsync(capability, team);
                if (isRetired) await Tasks.CancelAsync(new CancelTasks { TaskId = task.Request.Id, Reason = RetiredMember.Reason }, stop);
            }

            query = new FindTasks(query) { BeforeNumber = last.Number };
        }
    }

    /// <summary>Whether the team is one of this program, and no longer has this keyed agent.</summary>
    private async Task<bool> HasLeftAsync(string member, string team)
    {
        if (services.GetServices<ReplayableAgent>().FirstOrDefault(added => added.Name == team) is not { } own) return false;
        await using var scope = services.CreateAsyncScope();
        return !TeamMembers.Of(own.Create(scope.ServiceProvider)).ByName.Values.Any(agent => agent is NetworkAgent && agent.Name == member);
    }
}
