using AgentNet.Common;
using AgentNet.Common.Compatibility;
using AgentNet.Messaging;
using AgentNet.Registry;
using AgentNet.Routing;
using Akka.Cluster.Sharding;
using Akka.Configuration;
using Microsoft.Agents.AI;

namespace AgentNet.Agents;

internal static class AgentHosting
{
    /// <summary>The settings of the node's regions, if the application has regions of its own in the node's system.</summary>
    public const string ShardingPath = "agentnet.sharding";

    // Sharding stores one move after the other on most nodes, and the messages of a shard wait for all moves that began with its own.
    private const int ThreadShardsPerBatch = 20;

    public static IServiceCollection AddAgents(this IServiceCollection services) => services
        .AddSingleton<AgentRegions>()
        .AddSingleton<AgentClient>()
        .AddSingleton<AgentAdmission>()
        .AddSingleton(provider => new LoadedThreads(provider.GetRequiredService<TimeProvider>(), Heap.Bytes / 8))
        .AddSingleton<NodeHealthCheck>()
        .AddRequiredActor<AgentRegions.Pool>()
        .AddRequiredActor<AgentRegions.Conversations>()
        .AddAkkaSetup((akka, provider) => akka.WithRegions(provider.GetRequiredService<AgentNetOptions>()))
        .AddActor<StaleShardHomes>("stale-shard-homes")
        .AddActor<PoolKeeper>("pool-keeper")
        .AddHostedService<PoolScaler>()
        .AddActor<AgentDirectory>(AgentDirectory.Name);

    private static void WithRegions(this AkkaConfigurationBuilder akka, AgentNetOptions options) => akka.WithActors(async (system, actors, resolver) =>
    {
        var sharding = ClusterSharding.Get(system);
        var versions = VersionPreference.Of(options);
        var configured = system.Settings.Config.GetConfig(ShardingPath) is { IsEmpty: false } own
            ? own.WithFallback(ClusterSharding.DefaultConfig().GetConfig("akka.cluster.sharding"))
            : system.Settings.Config.GetConfig("akka.cluster.sharding");
        var interval = configured.GetTimeSpan("rebalance-interval");
        var checkInterval = (long)Math.Min(interval.TotalMilliseconds, FitAllocationStrategy.CheckInterval.TotalMilliseconds);
        var settings = ClusterShardingSettings.Create(
            ConfigurationFactory.ParseString($"rebalance-interval = {checkInterval}ms").WithFallback(configured),
            system.Settings.Config.GetConfig(configured.GetString("coordinator-singleton"))).WithRole(options.Service);

        var pools = new PoolAllocationStrategy(resolver.GetService<AgentRegistry>(), resolver.GetService<AgentCatalog>(), CreateEven(), versions)
        {
            SpreadsEachPool = options.Has(Change.PoolsFollowCluster),
        };
        actors.Register<AgentRegions.Pool>(
            await StartAsync(options.Service, settings.WithPassivateIdleAfter(TimeSpan.Zero), new(pools, interval, versions: null)));
        var threads = new FitAllocationStrategy(CreateEven(), interval, versions) { BatchSize = ThreadShardsPerBatch };
        actors.Register<AgentRegions.Conversations>(await StartAsync(AgentRegions.ConversationsOf(options.Service), settings, threads));

        IActorSystemDependentAllocationStrategy CreateEven() => (IActorSystemDependentAllocationStrategy)sharding.DefaultShardAllocationStrategy(settings);

        Task<IActorRef> StartAsync(string name, ClusterShardingSettings own, FitAllocationStrategy strategy) =>
            sharding.StartAsync(name, id => resolver.Props<AgentActor>(id), own, new AgentMessageExtractor(), strategy, PoisonPill.Instance);
    });
}
