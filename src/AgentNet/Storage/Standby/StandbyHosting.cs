using AgentNet.Common;

namespace AgentNet.Storage.Standby;

internal static class StandbyHosting
{
    public static IServiceCollection AddStandby(this IServiceCollection services) => services
        .AddSingleton<LeaseKeeper>()
        .AddAkkaSetup((akka, provider) => akka.AddStartup((system, _) => StopWithLease(system, provider)));

    private static void StopWithLease(ActorSystem system, IServiceProvider services)
    {
        var logger = services.GetRequiredService<ILogger<LeaseKeeper>>();
        services.GetRequiredService<LeaseKeeper>().Ended.Register(() =>
        {
            logger.LogCritical("The lease of this node has ended, and the standby may take over. The node ends, to be restarted. Run `agentnet standby`.");
            Cluster.Get(system).Down(Cluster.Get(system).SelfAddress);
        });
    }
}
