using AgentNet.Common;
using AgentNet.Gateway.Cluster;
using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Sharding;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Gateway.Api.Cluster;

/// <summary>A shard region that the application has started on this node, in its own actor system or in the node's.</summary>
internal sealed class ApplicationRegion(ActorSystem system, string name)
{
    public string Name => name;

    public static IEnumerable<ApplicationRegion> FindAll(IServiceProvider services)
    {
        var node = NodeSystem.In(services);
        return from system in ((ActorSystem[])[node, services.GetRequiredService<ActorSystem>()]).Distinct()
               where system.HasExtension<ClusterSharding>()
               from region in ClusterSharding.Get(system).ShardTypeNames.Except(ActorEndpoints.RegionsOf(node).Keys).Order(StringComparer.Ordinal)
               select new ApplicationRegion(system, region);
    }

    /// <summary>Only its nodes know the role of the region, so the hosts are those that answer. The oldest of them assigns the shards.</summary>
    public async Task<RegionResource> ReadAsync(CancellationToken cancellationToken)
    {
        var hosts = await AskAllAsync<ShardRegionStats>(GetShardRegionStats.Instance, cancellationToken);
        return new RegionResource(
            name, [.. hosts.Select((host, index) => new RegionHostResource(host.Node, index == 0, host.Answer.Stats.Count, host.Answer.Stats.Values.Sum()))]);
    }

    public async Task<EntityResource> LocateAsync(string id, CancellationToken cancellationToken)
    {
        var found = from host in await AskAllAsync<CurrentShardRegionState>(GetShardRegionState.Instance, cancellationToken)
                    from shard in host.Answer.Shards
                    where shard.EntityIds.Contains(id)
                    select new EntityResource(id, shard.ShardId, host.Node);
        return found.FirstOrDefault() ?? throw new AgentNetException("unknown-actor", $"No entity '{id}' runs in the region {name}.");
    }

    private async Task<List<(string Node, T Answer)>> AskAllAsync<T>(object query, CancellationToken cancellationToken)
        where T : class
    {
        var answers = await Task.WhenAll(Akka.Cluster.Cluster.Get(system).State.Members.Order(Member.AgeOrdering).Select(async member =>
            (Node: NodeId.NameOf(member), Answer: await ActorEndpoints.AskAsync<T>(system, member, [Uri.EscapeDataString(name)], query, cancellationToken))));
        return [.. answers.Where(host => host.Answer is not null).Select(host => (host.Node, host.Answer!))];
    }
}
