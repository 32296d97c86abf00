using AgentNet.Agents;
using AgentNet.Common;
using AgentNet.Common.Settings;
using AgentNet.Joining;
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
        this IServiceCollection services, IConfiguration configuration, IEnumerable<Action<AkkaConfigurationBuilder, IServiceProvider>> ownActors)
    {
        // Keeps some threads free to answer heartbeats, even if agents block a hundred. In a check they would only compete.
        ThreadPool.GetMinThreads(out var workers, out var completionPorts);
        ThreadPool.SetMinThreads(Math.Max(workers, configuration["AgentNet:Check"] == "true" ? 4 : 128), completionPorts);

        services.AddNodeChecks();
        LeavingHost.Register(services);
        return services
            .AddSingleton<NodeReleases>()
            .AddSingleton<NodeWait>()
            .AddAkka("agentnet", (akka, provider) =>
            {
                akka.WithNode(provider, configuration);
                foreach (var configure in ownActors) configure(akka, provider);
                akka.MergeHocon();
            })
            .AddHostedService<StoreCheck>()
            .AddHostedService<ReplicaEnd>();
    }

    private static void WithNode(this AkkaConfigurationBuilder akka, IServiceProvider services, IConfiguration configuration)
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
        akka.WithLogging(services).WithNodeConfiguration(configuration, options).WithCluster(options, wait);

        var database = OpenDatabase(services);
        invitation?.CheckStore(database.StoreId);
        services.GetRequiredService<DefaultsStore>().Open();
        services.GetRequiredService<DefaultsCheck>().Log();
        if (UnusedStore.Explain(database, database.StoreId) is { } unused) logger.LogWarning("{Warning}", unused);
        akka
            .WithJournals(database)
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
        database.Initialize();
        services.GetRequiredService<DeploymentStore>().Open();
        services.GetRequiredService<SealKeyStore>().Open();
        return database;
    }

    // Otherwise Akka.NET merges all pieces of HOCON again each time that it reads a section, which slows the start.
    private static void MergeHocon(this AkkaConfigurationBuilder akka) =>
        akka.AddHocon(new Config(new HoconRoot(akka.Configuration.Value.Root)), HoconAddMode.Replace);

    // Hides the many steps that Akka.NET logs at startup. Set akka:loglevel to INFO to see them.
    private static AkkaConfigurationBuilder WithLogging(this AkkaConfigurationBuilder akka, IServiceProvider services) => akka.ConfigureLoggers(loggers =>
    {
        akka.Setups.Add(new LoggerFactorySetup(services.GetRequiredService<ILoggerFactory>()));
        loggers.ClearLoggers().AddLogger<ActorLogger>();
        loggers.LogLevel = Akka.Event.LogLevel.WarningLevel;
    });

    private static AkkaConfigurationBuilder WithNodeConfiguration(this AkkaConfigurationBuilder akka, IConfiguration configuration, AgentNetOptions options)
    {
        using var file = typeof(NodeHosting).Assembly.GetManifestResourceStream("node.conf")!;
        using var reader = new StreamReader(file);
        akka.AddHocon(ConfigurationFactory.ParseString(reader.ReadToEnd()), HoconAddMode.Prepend);
        var timeToFinish = (long)options.TimeToFinish.TotalMilliseconds;
        akka.AddHocon($"akka.coordinated-shutdown.phases.service-requests-done.timeout = {timeToFinish}ms", HoconAddMode.Prepend);

        var changes = configuration.GetSection("akka");
        return changes.Exists() ? akka.AddHocon(changes, HoconAddMode.Prepend) : akka;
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
        if (options.UsesBootstrap) return akka.WithDiscovery(options);
        return options.JoinsByStore || wait.IsWaiting
            ? akka // Membership joins or forms the network.
            : akka.AddStartup((system, _) => Cluster.Get(system).Join(Cluster.Get(system).SelfAddress));
    }

    // Akka.Hosting writes roles into HOCON as they are, where characters such as '=' have a meaning.
    private static string Quote(string role) => $"\"{role.Replace("\\", "\\\\").Replace("\"", "\\\"")}\"";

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
