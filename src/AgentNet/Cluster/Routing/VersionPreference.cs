using System.Collections.Immutable;
using AgentNet.Common;
using AgentNet.Common.Compatibility;
using Akka.Util;

namespace AgentNet.Routing;

/// <summary>Chooses the version of a program that gets the agents and tasks of nodes that stop.</summary>
internal sealed record VersionPreference(bool PrefersLastDeployed)
{
    /// <summary>An earlier version that is started for the tasks that it keeps must not attract all others.</summary>
    public static VersionPreference Of(AgentNetOptions options) =>
        new(options.Has(Change.LastDeployedVersionWins) && options.Tasks.KeepVersion.Length == 0);

    /// <summary>A version was deployed when its oldest node joined. So a node that restarts during an update changes nothing.</summary>
    public AppVersion? Choose(IEnumerable<Member> nodes) => PrefersLastDeployed
        ? nodes.Order(Member.AgeOrdering).DistinctBy(node => node.AppVersion.Version).LastOrDefault()?.AppVersion
        : nodes.Max(node => node.AppVersion);

    /// <summary>Returns the shard regions of that version. Akka.NET itself prefers the highest one.</summary>
    public IImmutableDictionary<IActorRef, IImmutableList<string>> Filter(Cluster cluster, IImmutableDictionary<IActorRef, IImmutableList<string>> regions)
    {
        if (!PrefersLastDeployed) return regions;

        var state = cluster.State;
        var up = state.Members.Except(state.Unreachable).Where(member => member.Status == MemberStatus.Up)
            .Join(regions.Keys, member => member.Address, cluster.AddressOf, (member, region) => (Node: member, Region: region)).ToList();
        var version = Choose(up.Select(host => host.Node));
        return regions.RemoveRange(up.Where(host => !host.Node.AppVersion.Equals(version)).Select(host => host.Region));
    }
}
