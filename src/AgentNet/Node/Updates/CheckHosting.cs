using AgentNet.Agents;
using AgentNet.Agents.Running;
using AgentNet.Common;
using AgentNet.Groups;
using AgentNet.Messaging;
using AgentNet.Node.Isolation;
using AgentNet.Storage;
using AgentNet.Storage.Postgres;
using AgentNet.Tasks;
using AgentNet.Workers;
using Microsoft.Extensions.Logging.Abstractions;

namespace AgentNet.Node.Updates;

/// <summary>Turns a node into a check of its own build, which reads the store and is no member of the network.</summary>
internal static class CheckHosting
{
    /// <summary>Replaces all services that could reach the network, or write to its store. Call it after AddAgentNet, and never start the host.</summary>
    public static IServiceCollection AddUpdateCheck(this IServiceCollection services)
    {
        foreach (var hosted in services.Where(service => service.ServiceType == typeof(IHostedService)).ToList()) services.Remove(hosted);

        // The application's own system would join its cluster as soon as an agent asks for it.
        NodeSystem.Replace(services, SharedSystem.StartAsync().GetAwaiter().GetResult(), keepsOwn: false);
        return services
            // The warnings of a replay are in the report, and must not raise alerts about the live network.
            .AddSingleton<ILoggerFactory>(NullLoggerFactory.Instance)
            .AddSingleton(typeof(ILogger<>), typeof(NullLogger<>))
            .AddSingleton(provider => Database.CreateForReading(
                provider.GetRequiredService<AgentNetOptions>(), provider.GetRequiredService<PostgresSetup>()))
            .AddSingleton<CoordinatorStandIn>()
            .AddSingleton<AgentStandIn>()
            .AddSingleton<ITurnSource, AgentStandIn>()
            .AddSingleton<ILiveNetwork, NetworkStore>()
            .AddSingleton<AttemptWatcher>()
            .AddSingleton<IAttemptMiddleware>(provider => provider.GetRequiredService<AttemptWatcher>())
            .AddSingleton<DryRunner>()
            .AddSingleton<MemoryCheck>()
            .AddSingleton<Forecaster>()
            .AddSingleton<FutureWorkCheck>()
            .AddSingleton<UpdateCheck>()
            .AddStandIn<Coordinator>(provider => provider.GetRequiredService<CoordinatorStandIn>().Receive)
            .AddStandIn<TaskFeed>(_ => CoordinatorStandIn.ReceiveAtFeed)
            .AddStandIn<AgentRegions.Pool>(provider => provider.GetRequiredService<AgentStandIn>().Receive)
            .AddStandIn<AgentRegions.Conversations>(provider => provider.GetRequiredService<AgentStandIn>().Receive)
            .AddStandIn<DeadLetters>(_ => Refusals.RefuseMessage)
            .AddStandIn<WorkerManager>(_ => Refusals.RefuseMessage)
            .AddStandIn<GroupManager>(_ => Refusals.RefuseMessage);
    }

    private static IServiceCollection AddStandIn<TActor>(
        this IServiceCollection services, Func<IServiceProvider, Action<object, Action<object>>> receiver) =>
        services.AddSingleton<IRequiredActor<TActor>>(provider => new InlineActor<TActor>(NodeSystem.In(provider), receiver(provider)));
}
