using System.Text;
using AgentNet.Gateway.Http;

namespace AgentNet.Gateway.Groups;

/// <summary>A group with its members. No agent has accepted an invitation for the missing capabilities yet.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record GroupResource(
    string Id, string? Purpose, IReadOnlyList<string> Capabilities, IReadOnlyList<string> Missing,
    IReadOnlyList<GroupMemberResource> Members, DateTimeOffset? EndedAt, IReadOnlyList<GroupEventResource>? History)
{
    /// <summary>The calls for bids, the oldest first.</summary>
    public IReadOnlyList<CallResource>? Calls { get; init; }

    /// <summary>The values that the members share.</summary>
    public IReadOnlyDictionary<string, RawJson>? State { get; init; }

    public static GroupResource Of(Group group) => new(
        group.Id, group.Purpose.OrNull(), group.Capabilities, group.FindGaps(),
        [.. group.Members.Select(member => new GroupMemberResource(member.AgentId, member.Capability.OrNull()))],
        group.EndedAt.ToTime(),
        group.History.Count == 0 ? null : [.. group.History.Select(GroupEventResource.Of)])
    {
        Calls = group.Calls.Count == 0 ? null : [.. group.Calls.Select(CallResource.Of)],
        State = group.State.Count == 0 ? null : group.State.ToDictionary(entry => entry.Key, entry => new RawJson(Encoding.UTF8.GetBytes(entry.Value))),
    };
}
