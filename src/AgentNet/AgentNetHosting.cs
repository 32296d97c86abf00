using AgentNet.Agents;
using AgentNet.Agents.Running;
using AgentNet.AI.Conversations;
using AgentNet.AI.Evaluation.Replays;
using AgentNet.AI.Evaluation.Scores;
using AgentNet.AI.Exchanges;
using AgentNet.AI.Inspection;
using AgentNet.AI.Remote;
using AgentNet.AI.Requests;
using AgentNet.AI.Runs;
using AgentNet.AI.Turns;
using AgentNet.Common.Compatibility;
using AgentNet.Common.Sealing;
using AgentNet.Common.Security;
using AgentNet.Durable;
using AgentNet.Joining;
using AgentNet.Messages;
using AgentNet.Messaging;
using AgentNet.Messaging.Groups;
using AgentNet.Messaging.Signals;
using AgentNet.Messaging.Webhooks;
using AgentNet.Node;
using AgentNet.Node.Diagnosis;
using AgentNet.Node.Fitness;
using AgentNet.Node.Updates;
using AgentNet.Node.Versions;
using AgentNet.Orchestration.Questions;
using AgentNet.Orchestration.Resuming;
using AgentNet.Orchestration.Schedules;
using AgentNet.Registry;
using AgentNet.Resources;
using AgentNet.State;
using AgentNet.Storage;
using AgentNet.Storage.Audit;
using AgentNet.Storage.Standby;
using AgentNet.Tasks;
using AgentNet.Tasks.Callers;
using AgentNet.Tasks.Costs;
using AgentNet.Tasks.People;
using AgentNet.Tasks.Search;
using AgentNet.Telemetry;
using AgentNet.Workers;
using AgentNet.Workers.HostedWorkers;
using AgentNet.Workflows;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace AgentNet;

/// <summary>Makes a host a node of a cluster.</summary>
public static class AgentNetHosting
{
    /// <summary>The exit code of a node that the others have removed, for example after a network partition, or that could not join. Restart it.</summary>
    public const int DownedExitCode = Membership.DownedExitCode;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>Reads the section "AgentNet" of the configuration, and adds the node and its agents to the host.</summary>
    /// <param name="builder">The host.</param>
    /// <param name="defaults">
    /// The release whose defaults the program uses. New programs write "0.5". The setting AgentNet:Defaults overrides it.
    /// </param>
    /// <param name="configure">Adds the agents.</param>
    public static IHostApplicationBuilder AddAgentNet(
        this IHostApplicationBuilder builder, string defaults, Action<AgentNetBuilder>? configure = null)
    {
        builder.UseDefaults(defaults);
        return builder.AddAgentNet(configure);
    }

    /// <summary>Adds the node and its agents to the host, with the defaults of AgentNet:Defaults, or else those of its store.</summary>
    public static IHostApplicationBuilder AddAgentNet(this IHostApplicationBuilder builder, Action<AgentNetBuilder>? configure = null)
    {
        if (builder.Services.Any(service => service.ServiceType == typeof(AgentCatalog)))
            throw new InvalidOperationException("AddAgentNet was called twice, and a program is one node. Add all agents in one call.");

        var options = AgentNetOptions.Read(builder.Configuration);
        _ = Task.Run(() => Database.WarmUp(options));
        var catalog = new AgentCatalog();
        var net = new AgentNetBuilder(builder.Services, builder.Configuration, catalog);
        configure?.Invoke(net);

        // Agents of different programs must not share a name.
        net.AddAgent<WorkflowAgent>($"{options.Service}-workflows");
        if (builder.Services.Any(service => service.ServiceType == typeof(QuestionHandler)))
            net.AddAgent<QuestionEventAgent>($"{options.Service}-questions");

        builder.Services.TryAddSingleton(TimeProvider.System);
        builder.Services
            .AddSingleton(options)
            .AddSingleton(catalog)
            .AddFitness()
            .AddSecurity()
            .AddSealing()
            .AddStorage()
            .AddStandby()
            .AddAudit()
            .AddSharedState()
            .AddRegistry()
            .AddResources()
            .AddCosts()
            .AddCallers(net.Callers, options)
            .AddTasks()
            .AddSearch()
            .AddPeople()
            .AddExchanges()
            .AddMessaging()
            .AddSignals()
            .AddWebhooks()
            .AddGroups()
            .AddHistory()
            .AddSteps()
            .AddScores()
            .AddReplays()
            .AddModelSteps(builder.Configuration, options)
            .AddRunning()
            .AddConversations()
            .AddAgents()
            .AddCallerRuns()
            .AddRemoteAgents()
            .AddTurns()
            .AddRetries()
            .AddSchedules()
            .AddWorkers()
            .AddHostedWorkers()
            .AddVersions()
            .AddNode(builder.Configuration, net.AkkaConfigurations)

            // These start after the node, whose name may change when it joins a network.
            .AddMembership()
            .AddTelemetry()
            .AddLogs(builder.Configuration, options)
            .AddDiagnosis(builder.Configuration);
        if (CheckProcess.IsWanted(options)) CheckProcess.TakeOver(builder.Services, options);
        return builder;
    }

    /// <summary>Waits until the node accepts tasks and its agents are running, or until it stops.</summary>
    public static async Task WaitUntilReadyAsync(this IHost host, CancellationToken cancellationToken = default)
    {
        var stopping = host.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        var health = host.Services.GetRequiredService<NodeHealthCheck>();
        var (catalog, registry) = (host.Services.GetRequiredService<AgentCatalog>(), host.Services.GetRequiredService<AgentRegistry>());
        while (!stopping.IsCancellationRequested && !await IsReadyAsync()) await Task.Delay(PollInterval, cancellationToken);

        // The registry may still contain the agents of an earlier process. During an update, new agents may have to wait for the old version to stop.
        async Task<bool> IsReadyAsync() =>
            (await health.CheckHealthAsync(new HealthCheckContext(), cancellationToken)).Status == HealthStatus.Healthy
            && (registry.IsUpdating || catalog.Agents.All(IsRunning));

        bool IsRunning(AgentDefinition agent) => registry.View.Agents.Any(one => one.Name == agent.Name && registry.StatusOf(one) != AgentStatus.Disconnected);
    }
}
