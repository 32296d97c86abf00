using System.ComponentModel.DataAnnotations;
using System.Reflection;
using AgentNet.Agents;
using AgentNet.Audit;
using AgentNet.Balancing;
using AgentNet.Caps;
using AgentNet.Common;
using AgentNet.Common.Compatibility;
using AgentNet.Common.Settings;
using AgentNet.HostedWorkers;
using AgentNet.Pools;
using AgentNet.Resources;
using AgentNet.Schedules;
using AgentNet.Sealing;
using AgentNet.Signals;
using AgentNet.Tasks;
using AgentNet.Tenants;
using AgentNet.Workers;
using AgentNet.Workers.HostedWorkers;
using AgentNet.Zones;

namespace AgentNet;

/// <summary>The section "AgentNet" of the configuration. The settings of Akka.NET are in hocon/node.conf, and the section "akka" overrides them.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial class AgentNetOptions
{
    public const string Section = "AgentNet";

    /// <summary>The value of <see cref="Join"/> for a network on this machine.</summary>
    internal const string LocalNetwork = "local";

    /// <summary>The value of <see cref="Database"/> for a store that the nodes keep themselves.</summary>
    internal const string ReplicatedDatabase = "replicated";

    private const int DefaultManagementPort = 8558;

    /// <summary>
    /// The release whose defaults the program uses, from 0.2 to 0.5, which is the safest. This overrides the release
    /// in the call of AddAgentNet. Without either, a store of release 0.3 gives 0.3-unnamed. A setting that is given
    /// by itself wins. See docs/reference/configuration.md.
    /// </summary>
    public string Defaults { get; set; } = DefaultSettings.First;

    /// <summary>
    /// The defaults that the program had before its upgrade to 0.5, for the tasks that it began then. Set it only if they
    /// differ from those of its first start on 0.5. The store keeps the value. See docs/reference/configuration.md.
    /// </summary>
    public string? DefaultsOfEarlierTasks { get; set; }

    /// <summary>The name of this program, by default that of its project. All nodes with this name host the same agents; other programs of the cluster need other names.</summary>
    public string Service { get; set; } = ServiceOf(Assembly.GetEntryAssembly()?.GetName().Name ?? "agentnet");

    /// <summary>The version of the program, as MAJOR.MINOR.PATCH. During a rolling update, agents move between versions only to fill a zone.</summary>
    public string Version { get; set; } = Assembly.GetEntryAssembly()?.GetName().Version?.ToString(3) ?? "1.0.0";

    /// <summary>Whether the program only checks its build against the store, and exits. `agentnet check` sets it. See docs/deploy/check.md.</summary>
    public bool Check { get; set; }

    /// <summary>The name of this node. With Discovery=store the default is the name of the machine, and five random characters are added.</summary>
    public string Name { get; set; } = "n1";

    /// <summary>The region of this node, such as eu-west-1. Tasks and tenants can be bound to a region. See docs/deploy/regions.md.</summary>
    public string? Region { get; set; }

    /// <summary>The zone of this node, such as eu-west-1a: nodes that may fail together. Pools spread over zones, and tasks prefer their own.</summary>
    public string? Zone { get; set; }

    /// <summary>The folder in which the nodes of this machine keep indexes, and the database unless <see cref="Database"/> is set.</summary>
    public string DataFolder { get; set; } = ".agentnet";

    /// <summary>
    /// Where nodes on several machines store data: the connection string of a PostgreSQL database, its address as
    /// postgresql://USER:PASSWORD@HOST/DATABASE, or "replicated". Then the three or five nodes in <see cref="Seeds"/> store everything themselves,
    /// each in its <see cref="DataFolder"/>, and listen for each other at the port after <see cref="Port"/>. A connection pooler in front of
    /// PostgreSQL must be in session mode.
    /// </summary>
    public string? Database { get; set; }

    /// <summary>
    /// The schema of the store on PostgreSQL. Each cluster in a database needs its own. By default an existing store stays where it is, and a new
    /// one is created in the schema "agentnet", or in the Search Path of the connection string.
    /// </summary>
    public string? DatabaseSchema { get; set; }

    /// <summary>
    /// The name or address at which other nodes reach this one. With Discovery=store the default is the one from which it reaches the database.
    /// </summary>
    public string Host { get; set; } = "127.0.0.1";

    /// <summary>The port at which other nodes reach this one; 0 for any free port.</summary>
    [Range(0, ushort.MaxValue)]
    public int Port { get; set; }

    /// <summary>A folder with tls.crt, tls.key and ca.crt, see `agentnet certificates create`. Nodes on several machines need it or Discovery=store.</summary>
    public string? Certificate { get; set; }

    /// <summary>
    /// Whether a proxy beside this node, such as that of a service mesh, carries its connections. The others then do not take a closed port for the end
    /// of its process. By default the node detects it. See docs/deploy/discovery.md.
    /// </summary>
    public bool? HasSidecar { get; set; }

    /// <summary>
    /// The address of any node of a cluster to join, such as http://localhost:8080, or "local" for the one that this user has started last on
    /// this machine. That node provides everything else that is needed to join.
    /// </summary>
    public Uri? Join { get; set; }

    /// <summary>One of the Gateway:ApiKeys of that node, if it has any.</summary>
    public string? JoinKey { get; set; }

    /// <summary>The nodes to join, as HOST:PORT. All nodes need the same list: the first one in it forms the cluster. If it is empty, this node joins the one that uses its data folder, or forms a new one.</summary>
    public string[] Seeds { get; set; } = [];

    /// <summary>
    /// How nodes find each other if no list can say which one is first: "store" for nodes that share a PostgreSQL database, and then need
    /// no addresses or certificates; "kubernetes"; "mdns" for the local network; the address of an etcd, such as http://etcd:2379; or names and
    /// addresses separated by commas, where one name may resolve to many nodes. A name can have its own DNS server, such as
    /// shop.service.consul@127.0.0.1:8600. Exactly one of the nodes forms the cluster.
    /// </summary>
    public string? Discovery { get; set; }

    /// <summary>
    /// Whether a node that cannot join the nodes that use its store waits, and takes over when they have stopped. Otherwise it fails. Outside of the
    /// environment Development, web applications without seeds and nodes with the discovery "store" wait by default. See docs/deploy/hosting.md.
    /// </summary>
    public bool? WaitForStore { get; set; }

    /// <summary>
    /// The port that serves health, metrics, and what other nodes need to find this one. It is read-only, and open to every client that can
    /// reach it. The default is 8558 with a <see cref="Discovery"/> other than "store", where all nodes need the same port, and otherwise none.
    /// </summary>
    [Range(0, ushort.MaxValue)]
    public int? ManagementPort { get; set; }

    /// <summary>Whether a warning or an error that repeats is logged only a few times a minute, followed by the number of lines that were left out.</summary>
    public bool LimitRepeatedLogs { get; set; } = true;

    /// <summary>
    /// Whether each IChatClient of the services is wrapped, so that the requests of classes are stored and counted. Switch it off if the program casts
    /// the client to its own class. See docs/ai/teams.md.
    /// </summary>
    public bool WrapChatClients { get; set; } = true;

    /// <summary>Hosts on this machine or in a private network that this node may call for clients, such as hooks.example.lan.</summary>
    public string[] PrivateHosts { get; set; } = [];

    /// <summary>Threads idle for longer than this are deleted. By default they are never deleted.</summary>
    [Range(typeof(TimeSpan), "00:00:01", "36500.00:00:00")]
    public TimeSpan? ForgetConversationsAfter { get; set; }

    /// <summary>
    /// Whether threads with a model store each message only once, in a form that releases before 0.3 cannot read. A thread that
    /// has this form keeps it.
    /// </summary>
    public bool? CompactConversations { get; set; }

    /// <summary>The time that this node gives its running tasks when it stops. Those that have not ended by then start again on another node.</summary>
    [Range(typeof(TimeSpan), "00:00:00", "1.00:00:00")]
    public TimeSpan TimeToFinish { get; set; } = TimeSpan.FromSeconds(20);

    public BalancingOptions Balancing { get; set; } = new();

    public TaskOptions Tasks { get; set; } = new();

    /// <summary>The shares of tenants that do not have the usual one, such as AgentNet:Tenants:acme:Weight=3.</summary>
    public Dictionary<string, TenantOptions> Tenants { get; set; } = [];

    /// <summary>Limits for each tenant or user, such as AgentNet:Caps:daily:For=person with Tokens=100000 and Per=day.</summary>
    public Dictionary<string, CapOptions> Caps { get; set; } = [];

    public SignalOptions Signals { get; set; } = new();

    /// <summary>Tasks that signals start, such as AgentNet:Triggers:ship:Signal=payment and AgentNet:Triggers:ship:Capability=ship. All nodes need the same triggers.</summary>
    public Dictionary<string, TriggerOptions> Triggers { get; set; } = [];

    /// <summary>Addresses at which other services report events, such as AgentNet:Webhooks:stripe:Secret for POST /v1/hooks/stripe.</summary>
    public Dictionary<string, WebhookOptions> Webhooks { get; set; } = [];

    /// <summary>What this node has for tasks that need it, such as AgentNet:Resources:gpu=2 or AgentNet:Resources:memory=32Gi.</summary>
    public Dictionary<string, string> Resources { get; set; } = [];

    /// <summary>Another cluster that may use capabilities of this one, although it cannot reach it. All nodes of a program need the same settings.</summary>
    public UplinkOptions? Uplink { get; set; }

    public HealthOptions Health { get; set; } = new();

    public AuditOptions Audit { get; set; } = new();

    public SealOptions Seal { get; set; } = new();

    /// <summary>What runs at certain times, such as AgentNet:Schedules:morning-report:Cron=0 7 * * MON-FRI.</summary>
    public Dictionary<string, ScheduleOptions> Schedules { get; set; } = [];

    /// <summary>Pools that grow and shrink, such as AgentNet:Pools:writer:Instances=1..10. All nodes of a program need the same settings.</summary>
    public Dictionary<string, PoolOptions> Pools { get; set; } = [];

    /// <summary>The number of agents in the cluster beyond which no worker can register and no pool can grow. All nodes need the same one.</summary>
    [Range(1, int.MaxValue)]
    public int? MaxAgents { get; set; }

    /// <summary>The number of nodes that the cluster may grow to, up to 1,000. Above 30, the timers of the cluster follow it. Set it on all nodes.</summary>
    [Range(1, 1000)]
    public int? ClusterSize { get; set; }

    /// <summary>Workers whose programs the nodes start, such as AgentNet:HostedWorkers:countdown:Command.</summary>
    public Dictionary<string, HostedWorkerOptions> HostedWorkers { get; set; } = [];

    /// <summary>The address of the engine that runs the containers of workers, such as unix:///run/podman/podman.sock. The default is that of the command `docker`.</summary>
    public Uri? ContainerEngine { get; set; }

    /// <summary>The image of the container that connects each sandbox to its node. Any image with python3 serves.</summary>
    [Required]
    public string ContainerRelayImage { get; set; } = "docker.io/library/python:3.13-slim";

    internal bool IsReplicated => Database == ReplicatedDatabase;

    internal bool UsesStoreDiscovery => string.Equals(Discovery, "store", StringComparison.OrdinalIgnoreCase);

    /// <summary>Whether Akka.Management finds the other nodes.</summary>
    internal bool UsesBootstrap => Discovery is not null && !UsesStoreDiscovery;

    /// <summary>Whether this node tries to join the nodes that the store lists.</summary>
    internal bool JoinsByStore => Seeds.Length > 0 || UsesStoreDiscovery;

    internal bool UsesTls => Certificate is not null || UsesStoreDiscovery;

    /// <summary>Whether the node replaces <see cref="Host"/> by the address from which it reaches the database.</summary>
    internal bool FindsHost { get; set; }

    /// <summary>Whether <see cref="Host"/> is forwarded to this machine, and is not one of its addresses.</summary>
    internal bool ListensOnAllAddresses { get; set; }

    /// <summary>Whether a command such as `agentnet dev` has started the node, whatever its environment is.</summary>
    internal bool IsForDevelopment { get; set; }

    internal Location Location => new(Region ?? "", Zone ?? "");

    /// <summary>Returns a valid service name for a project such as "My Shop".</summary>
    internal static string ServiceOf(string project) =>
        string.Concat(project.Select(c => Names.IsValid($"{c}") ? char.ToLowerInvariant(c) : '-'));

    /// <summary>Returns the sizes that <see cref="Pools"/> allows a pool, or null if it does not name the pool.</summary>
    internal InstanceRange? RangeOf(string pool) => new NamedSettings<PoolOptions>(Pools).Find(pool) is { } set ? InstanceRange.Parse(set.Instances) : null;

    /// <summary>Returns <see cref="Resources"/> without those of which there are 0.</summary>
    internal IReadOnlyList<ResourceAmount> ReadResources() =>
    [
        .. from resource in Resources
           where resource.Value.Trim() != "0"
           select ResourceAmount.TryParse($"{resource.Key}={resource.Value}", out var amount)
               ? amount
               : throw new AgentNetException("invalid-setting", $"'AgentNet:Resources:{resource.Key}' cannot be '{resource.Value}'. {ResourceAmount.Advice} Names consist of letters, digits and '_'."),
    ];

    public static AgentNetOptions Read(IConfiguration configuration)
    {
        var options = Read<AgentNetOptions>(configuration, Section);
        options.ReadDefaults(configuration);

        // A short form to type: dotnet run -- --join http://localhost:8080
        if (configuration["join"] is { } address) options.Join = new Uri(address, UriKind.RelativeOrAbsolute);
        if (options.Join is { } join && !(join.OriginalString == LocalNetwork || (join.IsAbsoluteUri && join.Scheme is "http" or "https")))
            throw new AgentNetException("invalid-setting", $"'{join}' is not the address of a node to join. Write it like http://localhost:8080, or 'local' for a node that runs on this machine.");
        if (options.Discovery == "") options.Discovery = null;
        if (options.Discovery is not null && (options.Join is not null || options.Seeds.Length > 0))
            throw new AgentNetException("invalid-setting", "AgentNet:Discovery finds the nodes to join. Set either that, or AgentNet:Join or AgentNet:Seeds.");
        if (options.UsesBootstrap) options.ManagementPort ??= DefaultManagementPort;
        if (options.UsesStoreDiscovery) StoreDiscoverySettings.Complete(options, configuration);
        if (options.Tenants.Keys.FirstOrDefault(name => !TenantId.IsValid(name)) is { } wrong)
            throw new AgentNetException("invalid-setting", $"'AgentNet:Tenants:{wrong}' names no tenant. Use 1 to {TenantId.MaxLength} letters, digits, '.', '_' and '-'.");
        CheckLocation(nameof(Region), options.Region);
        CheckLocation(nameof(Zone), options.Zone);
        foreach (var (name, tenant) in options.Tenants) CheckLocation($"Tenants:{name}:Region", tenant.Region);
        options.Seal.Check();
        options.ReadResources();
        options.Uplink?.Check();
        foreach (var (name, cap) in options.Caps) cap.Check(name);
        foreach (var (name, pool) in options.Pools) InstanceRange.Check($"{Section}:Pools:{name}", pool.Instances);
        foreach (var (name, worker) in options.HostedWorkers) worker.Complete(name, options);
        foreach (var (name, webhook) in options.Webhooks) webhook.Check(name);
        foreach (var (name, schedule) in options.Schedules) schedule.Check(name);
        return options;
    }

    // Kubernetes passes an empty value for a label that a pod does not have.
    private static void CheckLocation(string key, string? name)
    {
        if (!string.IsNullOrEmpty(name) && !Location.IsValidName(name))
            throw new AgentNetException("invalid-setting", $"'{Section}:{key}' cannot be '{name}'. {Location.Advice}");
    }

    /// <summary>Reads options from any section. Unknown and invalid settings are errors, so that none is ignored.</summary>
    public static T Read<T>(IConfiguration configuration, string section)
        where T : class, new()
    {
        try
        {
            var options = new SettingsReader(configuration).Read<T>(section);
            Validator.ValidateObject(options, new ValidationContext(options), validateAllProperties: true);
            return options;
        }
        catch (Exception wrong) when (wrong is InvalidOperationException or ValidationException)
        {
            throw new AgentNetException("invalid-setting", $"The configuration of {section} is wrong: {wrong.Message}", wrong);
        }
    }

    /// <summary>Reads options from each entry of a section whose entries are named by the user.</summary>
    public static Dictionary<string, T> ReadEach<T>(IConfiguration configuration, string section)
        where T : class, new()
    {
        new SettingsReader(configuration).RefuseMisspelt<T>(section, hasEntries: true);
        return configuration.GetSection(section).GetChildren().ToDictionary(entry => entry.Key, entry => Read<T>(configuration, entry.Path), StringComparer.OrdinalIgnoreCase);
    }
}
