using System.Text;
using AgentNet.Groups;
using AgentNet.Tenants;

namespace AgentNet.Messages;

/// <summary>The rules of a group: which changes are allowed, and their effects.</summary>
public sealed partial class Group
{
    private const string NoValue = "null";
    private const int MaxHistory = 200;
    private const int MaxCapabilities = 1000;

    // With its history, a group must fit a frame, see node.conf. So must a page of groups.
    private const int MaxMemberBytes = 2 << 20;
    private const int MaxContentBytes = 512 << 10;
    private const int MaxPageBytes = 1 << 20;

    public bool HasEnded => EndedAt > 0;

    public static Problem Unknown(string id) =>
        new("unknown-group", $"There is no group '{id}'. Create it with: agentnet groups create {id}");

    /// <summary>Returns why a requested change is refused, or null if it is allowed.</summary>
    public static Problem? Check(GroupEvent wanted, Group? group) => wanted.Change switch
    {
        GroupChange.Created when group is not null && (group.HasEnded || group.Purpose != wanted.Reason || !group.Capabilities.Equals(wanted.Capabilities)) =>
            new Problem("duplicate-id", $"There is {(group.HasEnded ? "an ended" : "another")} group '{group.Id}'. Choose another name."),
        GroupChange.Created when group is null && wanted.Reason.Length > Texts.MaxLength =>
            new Problem("invalid-request", $"The purpose has {wanted.Reason.Length} characters. Use at most {Texts.MaxLength}."),
        GroupChange.Created when group is null && wanted.Capabilities.Count > MaxCapabilities =>
            new Problem("invalid-request", $"The group would require {wanted.Capabilities.Count} capabilities. Name at most {MaxCapabilities}."),
        GroupChange.Created => null,
        _ when group is null => Unknown(wanted.GroupId),
        _ when BiddingRules.IsMove(wanted) => BiddingRules.Check(group, wanted),
        GroupChange.StateSet when !group.Knows(wanted) =>
            group.CheckRoom(SizeOf(wanted.Key, wanted.Value) - SizeOf(wanted.Key, group.GetValue(wanted.Key))),
        GroupChange.Joined when group.HasEnded => group.RefuseAsEnded(),
        GroupChange.Joined when group.Members.Sum(member => member.CalculateSize()) > MaxMemberBytes && !group.HasMember(wanted.AgentId) =>
            new Problem("payload-too-large", $"The group '{group.Id}' is full, with {group.Members.Count} members. Create another one."),
        _ => null,
    };

    /// <summary>Returns the groups that a request asks for, by name and without their histories, calls and state.</summary>
    internal static AllGroups Find(IEnumerable<Group> groups, GetGroups query)
    {
        var (found, bytes) = (new AllGroups(), 0);
        var wanted = groups.Where(group => (query.Tenant == "" || TenantId.TenantOf(group.Id) == query.Tenant) && string.CompareOrdinal(group.Id, query.AfterId) > 0);
        foreach (var group in wanted.OrderBy(group => group.Id, StringComparer.Ordinal))
        {
            var answer = group.ToAnswer();
            answer.History.Clear();
            answer.Calls.Clear();
            answer.State.Clear();
            bytes += answer.CalculateSize();
            found.IsCut = query.HasAfterId && bytes > MaxPageBytes && found.Groups.Count > 0;
            if (found.IsCut) break;
            found.Groups.Add(answer);
        }

        return found;
    }

    /// <summary>Returns a copy that fits a message. Earlier versions have stored texts of any length.</summary>
    internal Group ToAnswer()
    {
        var answer = Clone();
        answer.Purpose = Texts.Shorten(Purpose);
        foreach (var happened in answer.History) happened.ShortenReason();
        return answer;
    }

    /// <summary>Whether a requested change has already happened. Clients may repeat requests.</summary>
    public bool Knows(GroupEvent wanted) => wanted.Change switch
    {
        GroupChange.Created => true,
        GroupChange.Joined => HasEnded || HasMember(wanted.AgentId),
        GroupChange.Left or GroupChange.Lost => HasEnded || !HasMember(wanted.AgentId),
        GroupChange.StateSet => GetValue(wanted.Key) == wanted.Value,
        _ when BiddingRules.IsMove(wanted) => BiddingRules.IsRepeated(this, wanted),
        _ => HasEnded,
    };

    public bool HasMember(string agentId) => Members.Any(member => member.AgentId == agentId);

    /// <summary>Whether the history contains this change for the agent.</summary>
    public bool Recalls(GroupChange change, string agentId) => History.Any(happened => happened.Change == change && happened.AgentId == agentId);

    /// <summary>The required capabilities that no member provides.</summary>
    public List<string> FindGaps()
    {
        var gaps = HasEnded ? [] : Capabilities.ToList();
        foreach (var member in Members) gaps.Remove(member.Capability);
        return gaps;
    }

    public void Apply(GroupEvent happened)
    {
        switch (happened.Change)
        {
            case GroupChange.Created:
                (Id, Purpose) = (happened.GroupId, happened.Reason);
                Capabilities.Add(happened.Capabilities);
                break;
            case GroupChange.Joined:
                Members.Add(new GroupMember { AgentId = happened.AgentId, Capability = happened.Capabilities.FirstOrDefault() ?? "" });
                break;
            case GroupChange.Left or GroupChange.Lost:
                Members.Remove(Members.First(member => member.AgentId == happened.AgentId));
                break;
            case GroupChange.Ended:
                EndedAt = happened.At;
                BiddingRules.CancelOpenCalls(this);
                break;
            case GroupChange.StateSet:
                if (happened.Value == NoValue) State.Remove(happened.Key);
                else State[happened.Key] = happened.Value;
                return;
            case var _ when BiddingRules.IsMove(happened):
                BiddingRules.Apply(this, happened);
                break;
        }

        History.Add(happened.Call is null ? happened : new GroupEvent(happened) { Call = null });
        if (History.Count > MaxHistory) History.RemoveAt(0);
    }

    internal GroupCall? FindCall(string id) => Calls.FirstOrDefault(call => call.Id == id);

    /// <summary>Returns the JSON of a key of the state.</summary>
    internal string GetValue(string key) => State.TryGetValue(key, out var value) ? value : NoValue;

    /// <summary>Returns why the calls or the state cannot grow by so many bytes, or null if they can.</summary>
    internal Problem? CheckRoom(int bytes) => HasEnded ? RefuseAsEnded()
        : bytes <= 0 || bytes + Calls.Sum(call => call.CalculateSize()) + State.Sum(entry => SizeOf(entry.Key, entry.Value)) <= MaxContentBytes ? null
        : new Problem("payload-too-large", $"The calls and state of '{Id}' would exceed {MaxContentBytes >> 10} KiB. Delete keys, or create another group.");

    // Protobuf adds up to 10 bytes to an entry.
    private static int SizeOf(string key, string value) => value == NoValue ? 0 : key.Length + Encoding.UTF8.GetByteCount(value) + 10;

    private Problem RefuseAsEnded() => new("group-ended", $"The group '{Id}' has ended. Create another one.");
}
