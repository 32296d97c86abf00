using AgentNet.Common;
using AgentNet.HostedWorkers;

namespace AgentNet.Workers.HostedWorkers;

internal static class HostedWorkerHosting
{
    public static IServiceCollection AddHostedWorkers(this IServiceCollection services) => services
        .AddSingleton<WorkerHost>()
        .AddHostedService(provider => provider.GetRequiredService<WorkerHost>())
        .AddSingleton<HostedWorkerClient>()
        .AddStartCheck(provider =>
        {
            foreach (var (name, worker) in provider.GetRequiredService<AgentNetOptions>().HostedWorkers) worker.CheckFolder(name);
        })
        .AddActor<HostedWorkerActor>(HostedWorkerActor.Name);
}
