using AgentNet.Versions;
using Akka.Event;

namespace AgentNet.Tasks;

/// <summary>Tells the rules which versions of programs are running, and where.</summary>
public sealed partial class Coordinator
{
    private IReadOnlyCollection<Member>? _seenMembers;

    private void CheckVersions()
    {
        var (members, router) = (_cluster.State.Members, Loop.Tasks.Versions);
        foreach (var rollout in router.Rollouts.TakeWithdrawn())
            _log.Warning("{0} {1} is withdrawn: {2} New work goes to {3}.", rollout.Service, rollout.Version, rollout.Reason, rollout.Baseline);
        if (ReferenceEquals(members, _seenMembers)) return;

        _seenMembers = members;
        Loop.Tasks.Agents.Locations.SeeNodes(members.ToDictionary(member => NodeId.Of(member.UniqueAddress), NodeId.LocationOf));
        router.See(
            from member in members
            orderby member.AppVersion descending
            group member by (Service: NodeId.ServiceOf(member), member.AppVersion.Version) into same
            select new RunningVersion(same.Key.Service, same.Key.Version, [.. NodeIds(same.Where(member => member.Status == MemberStatus.Up))]));
    }
}
