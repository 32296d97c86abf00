using AgentNet.Common;
using AgentNet.Security;
using AgentNet.Storage.Postgres;
using AgentNet.Storage.Replication;

namespace AgentNet.Storage;

internal static class StorageHosting
{
    public static IServiceCollection AddStorage(this IServiceCollection services) => services
        .AddSingleton<PostgresSetup>()
        .AddSingleton(CreateDatabase)
        .AddSingleton(CreateReplicas)
        .AddHostedService(CreateLostWrites)
        .AddSingleton<StoreLock>()
        .AddSingleton<ProcessLock>()
        .AddSingleton<NodeStore>()
        .AddSingleton<StoreFormat>()
        .AddSingleton<DefaultsStore>()
        .AddSingleton<SealKeyStore>()
        .AddSingleton<PayloadStore>()
        .AddLeaderJob<IndexBuilder>()
        .AddSingleton<DatabaseHealthCheck>();

    private static Database CreateDatabase(IServiceProvider services) => new(
        services.GetRequiredService<AgentNetOptions>(),
        services.GetRequiredService<ILogger<Database>>(),
        services.GetRequiredService<TimeProvider>(),
        services.GetRequiredService<PostgresSetup>());

    /// <summary>Creates the actor system before the first hosted service takes the database. A node that joins a network learns its folder there.</summary>
    private static LostWrites CreateLostWrites(IServiceProvider services)
    {
        NodeSystem.In(services);
        return ActivatorUtilities.CreateInstance<LostWrites>(services);
    }

    private static ReplicatedStore CreateReplicas(IServiceProvider services)
    {
        var options = services.GetRequiredService<AgentNetOptions>();
        var certificate = options.Certificate is null ? null : services.GetRequiredService<NodeCertificate>();
        return new ReplicatedStore(ReplicaSettings.Read(options, certificate), services.GetRequiredService<ILogger<ReplicatedStore>>());
    }
}
