using AgentNet.Agents.Running;
using AgentNet.AI.Requests;
using AgentNet.Common.Compatibility;
using AgentNet.Durable;
using AgentNet.Models.Replays;
using AgentNet.Models.Workflows;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace AgentNet.Models.Updates;

/// <summary>Says at the start if this build cannot run its agents, which would otherwise show only when a task needs one.</summary>
internal sealed class BuildCheck(IEnumerable<ReplayableAgent> agents, IServiceScopeFactory scopes, AgentNetOptions options, ILogger<BuildCheck> logger)
    : BackgroundService
{
    /// <exception cref="AgentNetException">The framework lacks a member, and the program has the defaults of 0.5.</exception>
    public static void CheckFramework(IServiceProvider services) => CheckFramework(services, () =>
    {
        FrameworkInternals.FindAll();
        FrameworkMembers.FindAll();
    });

    internal static void CheckFramework(IServiceProvider services, Action findMembers)
    {
        try
        {
            findMembers();
        }
        catch (PermanentTaskException missing) when (missing.Code == TaskHistory.FrameworkUnsupported)
        {
            if (services.GetRequiredService<AgentNetOptions>().Has(Change.StartChecksAgents)) throw new AgentNetException(missing.Code, missing.Message);
            services.GetRequiredService<ILogger<BuildCheck>>().LogError("{Problem} ({Code})", missing.Message, missing.Code);
        }
    }

    /// <summary>A factory may need the user or tenant of a task, so its failure here does not stop the start.</summary>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        foreach (var agent in agents.TakeWhile(_ => options.Has(Change.StartChecksAgents) && !stoppingToken.IsCancellationRequested))
        {
            try
            {
                await using var scope = scopes.CreateAsyncScope();
                await Task.Run(() => agent.Create(scope.ServiceProvider), stoppingToken).WaitAsync(stoppingToken);
            }
            catch (Exception error)
            {
                if (stoppingToken.IsCancellationRequested || TaskHistory.CausesOf(error).Any(RunningHosting.IsMissingTask)) continue;

                logger.LogWarning(
                    error,
                    "The agent '{Agent}' cannot be created: {Reason} Unless its factory works only in a task, new turns will fail, and begun ones "
                    + "are held until a build can create it. ({Code})",
                    agent.Name, error.Message, "agent-broken");
            }
        }
    }
}
