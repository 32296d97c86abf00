using System.Data.Common;
using AgentNet.Common;
using AgentNet.Gateway.Access;
using AgentNet.Gateway.Access.Tenants;
using AgentNet.Gateway.Api.Cluster;
using AgentNet.Gateway.Http;
using AgentNet.Node;
using AgentNet.Node.Versions;
using AgentNet.Storage.Replication;
using AgentNet.Telemetry;
using Akka.Actor;
using Akka.Cluster;
using Microsoft.Extensions.DependencyInjection;
using static AgentNet.Common.OfNodeAttribute;

namespace AgentNet.Gateway.Cluster;

/// <summary>Lists the nodes of the cluster, and lets operators control them.</summary>
internal static class ClusterEndpoints
{
    private static readonly TimeSpan TimeForDrained = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan ReleaseTimeout = TimeSpan.FromMilliseconds(500);

    internal static readonly ApiParameter LogLimit = ApiParameter.Number("limit", "The number of lines of each node, from 1 to 1000.");

    public static void AddInvitations(this IServiceCollection services) => services.AddSingleton<NetworkHost>();

    public static void MapCluster(this IEndpointRouteBuilder routes)
    {
        var api = routes.MapTopic("cluster", Permission.Operate);
        api.MapGet("/cluster", ReadClusterAsync)
            .ForTenants()
            .WithSummary("Lists the nodes with their status, and shows where the coordinator runs.");
        api.MapGet("/cluster/logs", ReadLogsAsync)
            .WithQuery([ApiParameter.Text("node", "The name of a node, such as n1."), LogLimit, .. LogQuery.Parameters])
            .WithSummary("Searches the last log lines: the newest ?limit matching lines of each node, or of ?node alone.");
        api.MapPost("/cluster/members/{name}/drain", DrainMemberAsync)
            .WithSummary("Gives a node no new tasks until it is started again. Answers when its running tasks have ended.");
        api.MapPost("/cluster/members/{name}/leave", (string name, [FromKeyedServices(NodeKey)] ActorSystem system, AgentRegistry registry) =>
                Command(name, "leave", system, registry, (cluster, address) => cluster.Leave(address)))
            .WithSummary("Stops a node after it has finished its tasks and handed over its agents.");
        api.MapPost("/cluster/members/{name}/down", (string name, [FromKeyedServices(NodeKey)] ActorSystem system, AgentRegistry registry) =>
                Command(name, "down", system, registry, (cluster, address) => cluster.Down(address)))
            .WithSummary("Removes a node that cannot be reached. If it still runs, it stops.");
        api.MapPost("/cluster/join", Join)
            .WithQuery(ApiParameter.Text("address", "The address of a member, such as akka.tcp://agentnet@10.0.0.7:4053."))
            .WithSummary("Lets this node join the cluster of ?address, such as akka.tcp://agentnet@10.0.0.7:4053, after it has found none of its seeds.");
        api.MapGet("/network", (HttpContext http, NetworkHost network) => network.Invite(AccessHandler.IsLocalClient(http)))
            .WithSummary("What another node needs to join this cluster.");
    }

    internal static ClusterResource View(Akka.Cluster.Cluster cluster, AgentRegistry registry)
    {
        var (state, agents) = (cluster.State, registry.View.Agents.Where(agent => !agent.IsWorker).CountBy(agent => agent.Node).ToDictionary());
        var members = state.Members.Order(Member.AgeOrdering).ToList();
        var oldest = members.FirstOrDefault(member => member.Status is MemberStatus.Up or MemberStatus.Leaving);
        var coordinator = oldest is null ? null : NodeFitness.Of(cluster.System).View.FindDeputy(NodeId.Of(oldest.UniqueAddress));
        return new ClusterResource(
            NodeId.Of(cluster.SelfUniqueAddress),
            state.Leader?.ToString(),
            [.. members.Select(member => new MemberResource(
                NodeId.NameOf(member),
                NodeId.Of(member.UniqueAddress),
                member.Address.ToString(),
                NodeId.ServiceOf(member),
                member.AppVersion.Version,
                member.Status.ToString().ToLowerInvariant(),
                !state.Unreachable.Contains(member),
                NodeId.Of(member.UniqueAddress) == coordinator,
                agents.GetValueOrDefault(NodeId.Of(member.UniqueAddress)))
            {
                Region = NodeId.LocationOf(member).Region.OrNull(),
                Zone = NodeId.LocationOf(member).Zone.OrNull(),
                Resources = NodeId.ResourcesOf(member) is { Count: > 0 } resources ? [.. resources.Select(resource => new NodeResource(resource.Name, (double)resource.Amount))] : null,
            })]);
    }

    /// <summary>Null while the coordinator is away: the rest of an answer is still worth showing. Also null for a tenant, since they count the tasks of all.</summary>
    internal static async Task<Statistics?> FindStatisticsAsync(TaskClient tasks, TimeSpan timeout, CancellationToken cancellationToken)
    {
        if (Tenant.Current.Name != "") return null;

        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(timeout);
        try
        {
            return await tasks.GetStatisticsAsync(limit.Token);
        }
        catch (Exception away) when (away is AgentNetException || (away is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            return null;
        }
    }

    private static async Task<ClusterResource> ReadClusterAsync(
        [FromKeyedServices(NodeKey)] ActorSystem system,
        AgentRegistry registry, TaskClient tasks, Database database, NodeReleases nodes, CancellationToken stop)
    {
        var earliest = FindEarliestReleaseAsync(database, stop);
        var asking = nodes.FindAsync(ReleaseTimeout, stop);
        var cluster = View(Akka.Cluster.Cluster.Get(system), registry);
        var statistics = await FindStatisticsAsync(tasks, TimeForDrained, stop);
        var releases = await asking;
        return cluster with
        {
            Members = [.. cluster.Members.Select(member => member.WithUse(statistics?.Resources ?? []) with
            {
                IsDrained = statistics?.DrainedNodes.Contains(member.Node),
                Release = releases.GetValueOrDefault(member.Node),
            })],
            EarliestRelease = await earliest,
            VersionNotes = VersionInfo.FindNotes(statistics),
            Store = database.Replication is { } store ? new(store.Term, store.Leader, [.. store.Members.Select(ReplicaResource.From)]) : null,
        };
    }

    /// <summary>Returns null if the database does not answer at once: operators need the list of nodes most when something is down.</summary>
    private static async Task<string?> FindEarliestReleaseAsync(Database database, CancellationToken cancellationToken)
    {
        if (Tenant.Current.Name != "") return null;

        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(TimeForDrained);
        var token = limit.Token;
        try
        {
            // Opening a connection may block.
            return await Task.Run(() => Releases.FindEarliestAsync(database, token), token).WaitAsync(token);
        }
        catch (Exception away) when (away is DbException or AgentNetException or OperationCanceledException)
        {
            return null;
        }
    }

    private static async Task<LogsResource> ReadLogsAsync(HttpContext http, LogClient logs, TimeProvider clock)
    {
        var query = Query.Of(http);
        var search = LogQuery.Of(query).ToRequest((int)query.Number("limit", 100, min: 1, max: 1000), clock.GetUtcNow());
        return LogsResource.Of(await logs.SearchAsync(query.Text("node").OrNull(), search, http.RequestAborted));
    }

    /// <summary>Gives a node no new tasks. Returns whether its running tasks have ended in time.</summary>
    internal static async Task<bool> DrainAsync(ActorSystem system, Address node, TimeSpan timeout, CancellationToken cancellationToken)
    {
        try
        {
            await system.ActorSelection(new RootActorPath(node) / "user" / "attempts").Ask<AttemptsFinished>(new FinishAttempts(), timeout, cancellationToken);
            return true;
        }
        catch (AskTimeoutException)
        {
            return false;
        }
    }

    private static async Task<MemberCommandResource> DrainMemberAsync(
        string name, HttpContext http, [FromKeyedServices(NodeKey)] ActorSystem system, AgentRegistry registry, GatewayOptions options) =>
        await DrainAsync(system, registry.FindNode(name).Address, options.MaxWait, http.RequestAborted)
            ? new MemberCommandResource(name, "drain")
            : throw new AgentNetException("still-busy", $"'{name}' takes no new tasks, and still has running ones. Ask again to wait on.");

    private static MemberCommandResource Command(string name, string verb, ActorSystem system, AgentRegistry registry, Action<Akka.Cluster.Cluster, Address> command)
    {
        command(Akka.Cluster.Cluster.Get(system), registry.FindNode(name).Address);
        return new MemberCommandResource(name, verb);
    }

    private static MemberCommandResource Join(HttpContext http, [FromKeyedServices(NodeKey)] ActorSystem system)
    {
        var (cluster, address) = (Akka.Cluster.Cluster.Get(system), Query.Of(http).Text("address"));
        if (cluster.State.Members.Count > 0)
            throw new AgentNetException("already-member", "This node belongs to a cluster. Stop it, and start it with --join to move it to another one.");
        if (!ActorPath.TryParseAddress(address, out var seed) || seed.Host is null)
            throw Query.Invalid($"address is '{address}'. Write it like akka.tcp://agentnet@10.0.0.7:4053.");

        cluster.Join(seed);
        return new MemberCommandResource(address, "join");
    }
}

/// <summary>The cluster as one node sees it. The oldest member comes first; the coordinator runs there.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ClusterResource(string Self, string? Leader, IReadOnlyList<MemberResource> Members)
{
    /// <summary>The store, if the nodes keep it themselves.</summary>
    public StoreResource? Store { get; init; }

    /// <summary>The commit of the earliest release that can still read the store, or empty if none can. Unknown while the database does not answer.</summary>
    public string? EarliestRelease { get; init; }

    /// <summary>Which versions of programs are still needed, have a share or are withdrawn, in words.</summary>
    public IReadOnlyList<string>? VersionNotes { get; init; }
}

/// <summary>A replicated store as one node sees it.</summary>
/// <param name="Term">The number of the leader's term of office. Each election begins a new one.</param>
/// <param name="Leader">The address of the replica that accepts writes, or null while there is none.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record StoreResource(long Term, string? Leader, IReadOnlyList<ReplicaResource> Replicas);

/// <summary>A copy of the store.</summary>
/// <param name="Entry">The last entry of the log that this copy contains; null if it has not answered yet.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ReplicaResource(string Address, bool IsReachable, long? Entry)
{
    /// <summary>Whether its disk has no space for more data.</summary>
    public bool IsFull { get; init; }

    /// <summary>How much it has received of a copy of the store; null while it gets none.</summary>
    public long? CopiedBytes { get; init; }

    /// <summary>The size of that copy, if it is known.</summary>
    public long? CopyBytes { get; init; }

    /// <summary>Why that copy does not advance, and what to do.</summary>
    public string? CopyProblem { get; init; }

    internal static ReplicaResource From(ReplicaMember replica) => new(replica.Address, replica.IsReachable == true, replica.AppliedEntry)
    {
        IsFull = replica.IsFull,
        CopiedBytes = replica.Copy?.ReceivedBytes,
        CopyBytes = replica.Copy is { Bytes: > 0 } copy ? copy.Bytes : null,
        CopyProblem = replica.Copy?.Problem,
    };
}

/// <summary>A command that a node has accepted. The list of members shows its effect.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record MemberCommandResource(string Name, string Command);
