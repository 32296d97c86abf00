using AgentNet.Agents;
using AgentNet.Common;
using AgentNet.Common.Compatibility;
using AgentNet.Common.Settings;
using AgentNet.Joining;
using AgentNet.Messages;
using AgentNet.Node.Diagnosis;
using AgentNet.Security;
using AgentNet.Storage;
using AgentNet.Storage.Moving;
using AgentNet.Storage.Postgres;
using AgentNet.Storage.Replication;
using AgentNet.Storage.Standby;
using AgentNet.Telemetry;
using Akka.Cluster.Hosting;
using Akka.Configuration;
using Akka.Configuration.Hocon;
using Akka.Hosting.Configuration;
using Akka.Hosting.Logging;
using Akka.Remote.Hosting;

namespace AgentNet.Node;

/// <summary>Configures the actor system of a node: how it joins the others, where it stores data, and which actors it runs.</summary>
internal static class NodeHosting
{
    /// <param name="ownActors">What the program adds to the actor system.</param>
    public static IServiceCollection AddNode(
        this IServiceCollection services, IConfiguration configuration, IReadOnlyList<Action<AkkaConfigurationBuilder, IServiceProvider>> ownActors)
    {
        // Keeps some threads free to answer heartbeats, even if agents block a hundred. In a check they would only compete.
        ThreadPool.GetMinThreads(out var workers, out var completionPorts);
        ThreadPool.SetMinThreads(Math.Max(workers, configuration["AgentNet:Check"] == "true" ? 4 : 128), completionPorts);

        services.AddNodeChecks();
        LeavingHost.Register(services);
        NodeSystem.Add(services, (akka, provider) =>
        {
            akka.WithNode(provider, configuration, hasOwnActors: ownActors.Count > 0);
            if (ownActors.Count > 0) akka.WithOwnActors(provider, ownActors);
            if (provider.GetRequiredService<AgentNetOptions>().Has(Change.OwnActorsStayApart)) akka.WithJournalOfApplication(provider.GetRequiredService<Database>());
            akka.MergeHocon();
        });
        return services
            .AddSingleton<NodeReleases>()
            .AddSingleton<NodeWait>()
            .AddHostedService<StoreCheck>()
            .AddHostedService<ReplicaEnd>();
    }

    /// <summary>Returns the configuration so far. Otherwise Akka.NET merges all pieces of HOCON again for each read, which slows the start.</summary>
    public static Config MergeHocon(this AkkaConfigurationBuilder akka) =>
        akka.AddHocon(new Config(new HoconRoot(akka.Configuration.Value.Root)), HoconAddMode.Replace).Configuration.Value;

    /// <summary>Akka.Hosting writes roles into HOCON as they are, where characters such as '=' have a meaning.</summary>
    public static string Quote(string role) => $"\"{role.Replace("\\", "\\\\").Replace("\"", "\\\"")}\"";

    private static void WithNode(this AkkaConfigurationBuilder akka, IServiceProvider services, IConfiguration configuration, bool hasOwnActors)
    {
        var options = services.GetRequiredService<AgentNetOptions>();
        var logger = services.GetRequiredService<ILogger<AgentNetOptions>>();
        foreach (var warning in RetentionSettings.FindWarnings(configuration)) logger.LogWarning("{Warning}", warning);

        WarnOfNetworkShare(options, logger);
        services.RunStartChecks();
        if (options.FindsHost) options.Host = PostgresRoute.FindLocalAddress(OpenDatabase(services)).ToString();
        NodeAddress.Check(options);
        var wait = services.GetRequiredService<NodeWait>();
        wait.IsAllowed = options.WaitForStore ?? WaitsByDefault(options, wait, services.GetRequiredService<IHostEnvironment>());
        akka.Setups.Add(wait);
        var invitation = AcceptInvitation(services, options, wait);

        // The section "akka" belongs to the application's own system, if it has one.
        var isPrivate = services.GetRequiredService<NodeSystem>().IsPrivate;
        var settings = isPrivate ? Config.Empty : configuration.GetSection("akka") is var section && section.Exists() ? section.ToHocon() : Config.Empty;
        akka.WithLogging(services, isPrivate).WithNodeConfiguration(settings, options);

        var database = OpenDatabase(services);
        invitation?.CheckStore(database.StoreId);
        services.GetRequiredService<DefaultsStore>().Open();
        services.GetRequiredService<DefaultsCheck>().Log();
        if (UnusedStore.Explain(database, database.StoreId) is { } unused) logger.LogWarning("{Warning}", unused);
        akka
            .WithTuning(settings, isShared: hasOwnActors && options.Has(Change.OwnActorsStayApart))
            .WithCluster(options, wait)
            .WithJournals(database, options)
            .WithActors((system, _) => NodeReleases.Announce(system))
            .WithFeatures(services)
            .AddStartup((system, _) => SetExitCode(system, services.GetRequiredService<IHostApplicationLifetime>()));
    }

    private static void WarnOfNetworkShare(AgentNetOptions options, ILogger logger)
    {
        if (options is { Database: not null, IsReplicated: false } || !new DataDisk(options.DataFolder).IsNetworkShare) return;

        logger.LogWarning(
            "The folder {Folder} is on a network share, where SQLite loses data, and two instances may both use the store. "
            + "Set AgentNet:DataFolder to a disk of this machine, or AgentNet:Database to PostgreSQL.",
            Path.GetFullPath(options.DataFolder));
    }

    // A developer's program that waited would take over from production. A node that is told whom to join most likely has a wrong setting.
    private static bool WaitsByDefault(AgentNetOptions options, NodeWait wait, IHostEnvironment environment) =>
        !options.IsForDevelopment && !environment.IsDevelopment()
        && (options.UsesStoreDiscovery || (wait.IsWebApplication && options is { Join: null, Discovery: null, Seeds: [] }));

    /// <summary>Completes the options with those of the network that this node joins, if it joins one by the address of a node.</summary>
    private static NetworkInvitation? AcceptInvitation(IServiceProvider services, AgentNetOptions options, NodeWait wait)
    {
        var certificate = options.Certificate is null ? null : services.GetRequiredService<NodeCertificate>();
        if (options is { Join: null, Discovery: null, Seeds: [] })
            return new NetworkFinder(options, OpenDatabase(services), services.GetRequiredService<StoreLock>(), wait).Find(Accept);
        return options.Join is null ? null : Accept();

        NetworkInvitation Accept() =>
            NetworkInvitation.AcceptAsync(options, services.GetRequiredService<AgentCatalog>(), certificate?.Trust).GetAwaiter().GetResult();
    }

    private static Database OpenDatabase(IServiceProvider services)
    {
        var (database, stopping) = (services.GetRequiredService<Database>(), services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping);
        if (services.GetRequiredService<AgentNetOptions>().IsReplicated) database.Connect(services.GetRequiredService<ReplicatedStore>(), stopping);
        database.WaitUntilAvailable(stopping);
        services.GetRequiredService<LeaseKeeper>().Acquire(stopping);
        database.Initialize(stopping);
        services.GetRequiredService<DeploymentStore>().Open();
        services.GetRequiredService<SealKeyStore>().Open();
        return database;
    }

    private static AkkaConfigurationBuilder WithLogging(this AkkaConfigurationBuilder akka, IServiceProvider services, bool isPrivate)
    {
        akka.Setups.Add(new LoggerFactorySetup(services.GetRequiredService<ILoggerFactory>()));
        if (isPrivate) akka.Setups.Add(new ActorLogger.OwnCategories());
        return akka.AddHocon($"akka.loggers = [\"{typeof(ActorLogger).FullName}, AgentNet\"]", HoconAddMode.Prepend);
    }

    private static AkkaConfigurationBuilder WithNodeConfiguration(this AkkaConfigurationBuilder akka, Config settings, AgentNetOptions options)
    {
        var timeToFinish = (long)options.TimeToFinish.TotalMilliseconds;
        akka.AddHocon(ReadHocon("node.conf"), HoconAddMode.Prepend)
            .AddHocon(ProtobufSerializer.Bindings, HoconAddMode.Prepend)
            .AddHocon($"akka.coordinated-shutdown.phases.service-requests-done.timeout = {timeToFinish}ms", HoconAddMode.Prepend);
        if (options.ClusterSize > ClusterTimers.SmallCluster) akka.AddHocon(ClusterTimers.For(options.ClusterSize.Value), HoconAddMode.Prepend);
        return settings.IsEmpty ? akka : akka.AddHocon(settings, HoconAddMode.Prepend);
    }

    /// <param name="isShared">Whether the application has actors in the node's system, which keep the defaults of Akka.NET.</param>
    private static AkkaConfigurationBuilder WithTuning(this AkkaConfigurationBuilder akka, Config settings, bool isShared)
    {
        // Nothing has added the defaults of these settings yet.
        var tuning = ReadHocon("node-alone.conf");
        if (!isShared) return akka.AddHocon(tuning, HoconAddMode.Append);

        var regions = settings.WithFallback(tuning).GetConfig("akka.cluster.sharding").Root.AtKey("sharding").Root.AtKey("agentnet");
        return akka.AddHocon(regions, HoconAddMode.Prepend)
            .WithActors((system, _, resolver) => system.ActorOf(resolver.Props<OwnDeadLetters>(), "agentnet-own-dead-letters"));
    }

    private static Config ReadHocon(string name)
    {
        using var reader = new StreamReader(typeof(NodeHosting).Assembly.GetManifestResourceStream(name)!);
        return ConfigurationFactory.ParseString(reader.ReadToEnd());
    }

    private static AkkaConfigurationBuilder WithCluster(this AkkaConfigurationBuilder akka, AgentNetOptions options, NodeWait wait)
    {
        if (options.UsesTls)
            akka.AddHocon($"akka.remote.dot-netty.tcp.transport-class = \"{typeof(TlsTransport).FullName}, AgentNet\"", HoconAddMode.Prepend);

        var formatRole = options.Seal.Keys.Length > 0 ? NodeId.FormatRoleWithSealKeys : NodeId.FormatRole;
        var (listenHost, publicHost) = options.ListensOnAllAddresses ? ("0.0.0.0", options.Host) : (options.Host, null);
        akka
            .WithRemoting(listenHost, options.Port, publicHost)
            .WithClustering(new ClusterOptions
            {
                Roles = [options.Service, Quote(NodeId.RoleOf(options.Name, options.Location, options.ReadResources())), formatRole],
                AppVersion = options.Version,
            })
            .WithDistributedData(new DDataOptions());
        if (options.UsesBootstrap) return akka.WithDiscovery(options).WithActors((_, _) => DirectProbes.Install());
        return options.JoinsByStore || wait.IsWaiting
            ? akka // Membership joins or forms the network.
            : akka.AddStartup((system, _) => Cluster.Get(system).Join(Cluster.Get(system).SelfAddress));
    }

    // The exit code tells systemd or Kubernetes whether to restart this process: it must if the others have removed the node, or if it
    // found no network, but not if it was asked to stop.
    private static void SetExitCode(ActorSystem system, IHostApplicationLifetime host)
    {
        var shutdown = CoordinatedShutdown.Get(system);

        // Set it last, since Akka.Hosting sets a failure code for all of these reasons.
        host.ApplicationStopped.Register(() => Environment.ExitCode = shutdown.ShutdownReason switch
        {
            CoordinatedShutdown.ClusterDowningReason or CoordinatedShutdown.ClusterJoinUnsuccessfulReason => Membership.DownedExitCode,
            CoordinatedShutdown.ClusterLeavingReason => 0,
            _ => Environment.ExitCode,
        });
    }
}
