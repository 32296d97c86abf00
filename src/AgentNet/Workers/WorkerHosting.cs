using AgentNet.Common;
using AgentNet.Workers.Operations;

namespace AgentNet.Workers;

internal static class WorkerHosting
{
    public static IServiceCollection AddWorkers(this IServiceCollection services) => services
        .AddSingleton<WorkerClient>()
        .AddSingleton<WorkerOperations>()
        .AddSingleton<HealthProbe>()
        .AddSingleton<WorkerHealthChecks>()
        .AddSingletonActor<WorkerManager>("workers");
}
