using AgentNet.Balancing;
using AgentNet.Common;
using AgentNet.Common.Compatibility;
using AgentNet.Storage;
using AgentNet.Tasks.Client;
using AgentNet.Tasks.Feed;
using AgentNet.Tasks.Store;

namespace AgentNet.Tasks;

internal static class TaskHosting
{
    public static IServiceCollection AddTasks(this IServiceCollection services) => services
        .AddSingleton<TaskStore>()
        .AddSingleton<CoordinatorJournal>()
        .AddSingleton<CoordinatorClock>()
        .AddSingleton<InputMover>()
        .AddSingleton(CreateHealthCheck)
        .AddWithInternalConstructor<TurnReader>()
        .AddSingleton(provider => new TaskResults(provider.GetRequiredService<TimeProvider>())
        {
            Retention = provider.GetRequiredService<AgentNetOptions>().Tasks.EventRetention,
        }.Watch(provider.GetRequiredService<Database>()))
        .AddLeaderJob<UploadStore>()
        .AddLeaderJob<DecisionCleaner>()
        .AddSingleton<UploadQuota>()
        .AddWithInternalConstructor<TaskAdmission>()
        .AddSingleton<TaskClient>()
        .AddSingleton<BalancingStrategies>()

        // Any node may become the coordinator later.
        .AddStartCheck(provider => provider.GetRequiredService<BalancingStrategies>())
        .AddActor<TaskFeed>("feed")
        .AddActor<FeedRelay>(FeedRelay.Name)
        .AddActor<RelayChooser>("relay-chooser")
        .AddSingletonActor<Coordinator>("coordinator");

    private static CoordinatorHealthCheck CreateHealthCheck(IServiceProvider services) => new(
        services.GetRequiredService<IRequiredActor<Coordinator>>(),
        services.GetRequiredService<DatabaseHealthCheck>(),
        services.GetRequiredService<TimeProvider>())
    {
        StaysReady = services.GetRequiredService<AgentNetOptions>().Has(Change.ReadinessIsOwn),
    };
}
