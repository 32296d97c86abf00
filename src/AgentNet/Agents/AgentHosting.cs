using AgentNet.Common;
using AgentNet.Messaging;
using AgentNet.Registry;
using AgentNet.Routing;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Microsoft.Agents.AI;

namespace AgentNet.Agents;

internal static class AgentHosting
{
    public static IServiceCollection AddAgents(this IServiceCollection services) => services
        .AddSingleton<AgentRegions>()
        .AddSingleton<AgentClient>()
        .AddSingleton<AgentAdmission>()
        .AddSingleton<NodeHealthCheck>()
        .AddAkkaSetup((akka, provider) => akka.WithRegions(provider.GetRequiredService<AgentNetOptions>().Service))
        .AddActor<PoolKeeper>("pool-keeper")
        .AddHostedService<PoolScaler>()
        .AddActor<AgentDirectory>(AgentDirectory.Name);

    private static void WithRegions(this AkkaConfigurationBuilder akka, string service) => akka
        .WithActors(async (system, actors, resolver) =>
        {
            var sharding = ClusterSharding.Get(system);
            var settings = ClusterShardingSettings.Create(system).WithRole(service).WithPassivateIdleAfter(TimeSpan.Zero);
            var fallback = (IActorSystemDependentAllocationStrategy)sharding.DefaultShardAllocationStrategy(settings);
            var strategy = new PoolAllocationStrategy(resolver.GetService<AgentRegistry>(), resolver.GetService<AgentCatalog>(), fallback);
            actors.Register<AgentRegions.Pool>(await sharding.StartAsync(
                service, id => resolver.Props<AgentActor>(id), settings, new AgentMessageExtractor(), strategy, PoisonPill.Instance));
        })
        .WithShardRegion<AgentRegions.Conversations>(
            AgentRegions.ConversationsOf(service),
            (_, _, resolver) => id => resolver.Props<AgentActor>(id),
            new AgentMessageExtractor(),
            new ShardOptions { Role = service });
}
