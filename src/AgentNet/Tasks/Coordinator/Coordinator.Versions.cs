using AgentNet.Routing;
using AgentNet.Versions;
using Akka.Event;

namespace AgentNet.Tasks;

/// <summary>Tells the rules which versions of programs are running, and on which nodes that take work.</summary>
public sealed partial class Coordinator
{
    private readonly VersionPreference _versions;
    private IReadOnlyCollection<Member>? _seenMembers;

    private void CheckVersions()
    {
        var (members, router) = (_cluster.State.Members, Loop.Tasks.Versions);
        foreach (var rollout in router.Rollouts.TakeWithdrawn())
            _log.Warning("{0} {1} is withdrawn: {2} New work goes to {3}.", rollout.Service, rollout.Version, rollout.Reason, rollout.Baseline);
        Loop.Tasks.Agents.Resting = _fitness.View.Resting;
        if (ReferenceEquals(members, _seenMembers)) return;

        _seenMembers = members;
        Loop.Tasks.Agents.Locations.SeeNodes(members.ToDictionary(member => NodeId.Of(member.UniqueAddress), NodeId.LocationOf));
        router.See(
            from service in members.Order(Member.AgeOrdering).GroupBy(NodeId.ServiceOf)
            let preferred = _versions.Choose(service.Where(IsUp))
            from same in service.OrderByDescending(member => member.AppVersion).GroupBy(member => member.AppVersion.Version)
            let nodes = same.Where(IsUp).Select(member => NodeId.Of(member.UniqueAddress))
            select new RunningVersion(service.Key, same.Key, [.. nodes], IsPreferred: same.Key == preferred?.Version));

        static bool IsUp(Member member) => member.Status == MemberStatus.Up;
    }
}
