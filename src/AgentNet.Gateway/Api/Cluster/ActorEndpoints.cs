using AgentNet.Common;
using AgentNet.Gateway.Access;
using AgentNet.Gateway.Api.Cluster;
using AgentNet.Gateway.Http;
using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Sharding;
using Microsoft.Extensions.DependencyInjection;
using static AgentNet.Common.OfNodeAttribute;

namespace AgentNet.Gateway.Cluster;

/// <summary>Shows actors and shard regions, for operators who know Akka.NET.</summary>
internal static class ActorEndpoints
{
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(5);

    public static void MapActors(this IEndpointRouteBuilder routes)
    {
        var api = routes.MapTopic("cluster", Permission.Operate);
        api.MapGet("/cluster/regions", ListRegions)
            .WithSummary("Lists the shard regions of all programs, and those that the application has on this node.");
        api.MapGet("/cluster/regions/{region}", ReadAnyRegionAsync)
            .WithSummary("Shows how many shards and agents of a region each node has.");
        api.MapGet("/cluster/regions/{region}/entities/{id}", LocateAsync)
            .WithSummary("Shows the node on which an agent runs.");
        api.MapGet("/actors", FindActors)
            .WithQuery(
                ApiParameter.Text("path", "The path of an actor, such as /user."),
                ApiParameter.Number("depth", "The number of levels below the path."))
            .WithSummary("Lists the actors of this node, those below ?path and up to ?depth levels deep.");
    }

    private static IEnumerable<string> ListRegions(HttpContext http, [FromKeyedServices(NodeKey)] ActorSystem system) =>
        RegionsOf(system).Keys.Union(ApplicationRegion.FindAll(http.RequestServices).Select(region => region.Name));

    private static Task<RegionResource> ReadAnyRegionAsync(string region, HttpContext http, [FromKeyedServices(NodeKey)] ActorSystem system) =>
        FindOfApplication(region, http, system)?.ReadAsync(http.RequestAborted) ?? ReadRegionAsync(region, system, http.RequestAborted);

    /// <summary>Returns null for a region of agents.</summary>
    private static ApplicationRegion? FindOfApplication(string region, HttpContext http, ActorSystem system) => RegionsOf(system).ContainsKey(region)
        ? null
        : ApplicationRegion.FindAll(http.RequestServices).FirstOrDefault(own => own.Name == region)
            ?? throw new AgentNetException("unknown-region", $"There is no region '{region}'. There is {string.Join(", ", ListRegions(http, system))}.");

    private static IEnumerable<string> FindActors(HttpContext http, [FromKeyedServices(NodeKey)] ActorSystem system)
    {
        var (query, root) = (Query.Of(http), ((ExtendedActorSystem)system).Provider.RootGuardian);
        var path = query.Text("path").Trim('/');
        var start = path == "" ? root : root.GetChild(path.Split('/'));
        return start is ActorRefWithCell
            ? PathsBelow(start, query.Number("depth", long.MaxValue))
            : throw new AgentNetException("unknown-actor", $"This node has no actor /{path}. Leave out the path to see all.");
    }

    internal static async Task<RegionResource> ReadRegionAsync(string region, ActorSystem system, CancellationToken cancellationToken)
    {
        var members = HostsOf(region, system);
        return new RegionResource(region, await Task.WhenAll(members.Select(async member =>
        {
            var shards = (await AskAsync<ShardRegionStats>(system, member, [region], GetShardRegionStats.Instance, cancellationToken))?.Stats;
            return new RegionHostResource(NodeId.NameOf(member), member.Equals(members[0]), shards?.Count, shards?.Values.Sum());
        })));
    }

    private static async Task<EntityResource> LocateAsync(
        string region, string id, HttpContext http, [FromKeyedServices(NodeKey)] ActorSystem system, CancellationToken stop)
    {
        if (FindOfApplication(region, http, system) is { } own) return await own.LocateAsync(id, stop);

        // The list of all conversations of a node may not fit a frame, so the node is asked for this one.
        var shard = new AgentMessageExtractor().ShardId(id);
        var found = await Task.WhenAll(HostsOf(region, system).Select(async member =>
        {
            var entity = await AskAsync<ActorIdentity>(system, member, [region, Uri.EscapeDataString(shard), Uri.EscapeDataString(id)], new Identify(id), stop);
            return entity?.Subject is null ? null : new EntityResource(id, shard, NodeId.NameOf(member));
        }));
        return found.FirstOrDefault(entity => entity is not null)
            ?? throw new AgentNetException("unknown-agent", $"No agent '{id}' runs in the region {region}. A thread starts with its next message.");
    }

    /// <summary>Returns all regions, each with the program whose nodes host it.</summary>
    internal static Dictionary<string, string> RegionsOf(ActorSystem system) => Akka.Cluster.Cluster.Get(system).State.Members
        .Select(NodeId.ServiceOf)
        .Distinct()
        .Order(StringComparer.Ordinal)
        .SelectMany(service => (string[])[service, AgentRegions.ConversationsOf(service)], (service, region) => (region, service))
        .ToDictionary();

    /// <summary>Returns the nodes that host a region, the oldest first: it assigns the shards.</summary>
    private static List<Member> HostsOf(string region, ActorSystem system)
    {
        var service = RegionsOf(system).GetValueOrDefault(region);
        return [.. Akka.Cluster.Cluster.Get(system).State.Members.Where(member => NodeId.ServiceOf(member) == service).Order(Member.AgeOrdering)];
    }

    // A region only knows the shards of its own node, and a proxy for the region of another program answers no queries.
    internal static async Task<T?> AskAsync<T>(ActorSystem system, Member member, string[] names, object query, CancellationToken cancellationToken)
        where T : class
    {
        var path = new RootActorPath(member.Address) / "system" / "sharding" / names;
        return await system.ActorSelection(path).AskOrNullAsync<T>(query, AnswerTimeout, cancellationToken);
    }

    private static IEnumerable<string> PathsBelow(IActorRef actor, long depth)
    {
        yield return actor.Path.ToStringWithoutAddress();
        if (depth == 0 || actor is not ActorRefWithCell parent) yield break;

        foreach (var child in parent.Children.OrderBy(child => child.Path.Name, StringComparer.Ordinal))
        {
            foreach (var path in PathsBelow(child, depth - 1)) yield return path;
        }
    }
}

/// <summary>A shard region with the nodes that host its agents.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RegionResource(string Name, IReadOnlyList<RegionHostResource> Hosts);

/// <summary>The part of a shard region on one node. The counts are missing when the node has not answered.</summary>
/// <param name="IsCoordinator">Whether this node assigns the shards.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RegionHostResource(string Name, bool IsCoordinator, int? Shards, int? Entities);

/// <summary>The shard of a running agent, and the name of its node.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record EntityResource(string Id, string Shard, string Name);
