using AgentNet.Common;
using AgentNet.HostedWorkers;

namespace AgentNet.Workers.HostedWorkers;

internal static class HostedWorkerHosting
{
    public static IServiceCollection AddHostedWorkers(this IServiceCollection services) => services
        .AddSingleton<WorkerHost>()
        .AddHostedService(provider => provider.GetRequiredService<WorkerHost>())
        .AddSingleton<HostedWorkerClient>()
        .AddSingleton<WorkerCommands>()
        .AddStartCheck(provider =>
        {
            foreach (var (name, worker) in provider.GetRequiredService<AgentNetOptions>().HostedWorkers)
            {
                worker.CheckFolder(name);
                if (worker is not { Image: not null, Sandbox: null, IsSandbox: false }) continue;

                provider.GetRequiredService<ILogger<WorkerHost>>().LogWarning(
                    "The container of '{Worker}' is no sandbox: it may run as root, and by default reaches all ports of this machine, also an API "
                    + "without keys. Name the defaults of 0.4, or set AgentNet:HostedWorkers:{Name}:Sandbox to true, or to false if you trust its code.",
                    name, name);
            }
        })
        .AddActor<HostedWorkerActor>(HostedWorkerActor.Name);
}
