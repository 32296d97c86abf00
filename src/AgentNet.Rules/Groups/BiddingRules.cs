using System.Text;
using AgentNet.Messages;
using AgentNet.Tasks;

namespace AgentNet.Groups;

/// <summary>The state machine of a call for bids: which moves are legal, what they do, and which ones the network makes itself.</summary>
internal static class BiddingRules
{
    public const string IllegalMove = "illegal-move";

    private const int MaxBidders = 100;

    public static bool IsMove(GroupEvent wanted) => wanted.Change is >= GroupChange.Called and <= GroupChange.Cancelled;

    public static Problem Unknown(Group group, string callId) =>
        new("unknown-call", $"The group '{group.Id}' has no call '{callId}'. List them with: agentnet groups show {group.Id}");

    /// <summary>Whether a move was made already. Clients may repeat requests.</summary>
    public static bool IsRepeated(Group group, GroupEvent move) => group.FindCall(move.CallId) is { } call && move.Change switch
    {
        GroupChange.Called => call.Fingerprint == move.Call.Fingerprint,
        GroupChange.Offered => FindBidder(call, move) is { HasPrice: true } bidder && bidder.Price == move.Price,
        GroupChange.Declined => FindBidder(call, move) is { Declined: true },
        GroupChange.Awarded => call.Winner != "" && call.Winner == move.AgentId,
        _ => call.State == EndOf(move.Change),
    };

    /// <summary>Returns why a move is refused at its time, or null if it is legal.</summary>
    public static Problem? Check(Group group, GroupEvent move)
    {
        if (IsRepeated(group, move)) return null;
        if (move.Change == GroupChange.Called) return CheckCall(group, move.Call);
        if (group.FindCall(move.CallId) is not { } call) return Unknown(group, move.CallId);
        if (move.Change == GroupChange.Offered && !(move.HasPrice && IsPrice(move.Price)))
            return new Problem("invalid-request", "An offer needs a price. Name a number of 0 or more.");

        return FindViolation(group, call, move) is { } violation
            ? new Problem(IllegalMove, $"{violation} See the call with: agentnet groups show {group.Id}")
            : null;
    }

    /// <summary>Returns what the network does next by itself, or null if it waits.</summary>
    public static GroupEvent? FindNextMove(Group group, long now)
    {
        foreach (var call in group.Calls.Where(call => call.State == CallState.Open))
        {
            var bidders = call.Bidders.Where(bidder => group.HasMember(bidder.AgentId)).ToList();
            if (now < call.ClosesAt && !bidders.TrueForAll(HasAnswered)) continue;

            if (bidders.Where(bidder => bidder.HasPrice).MinBy(bidder => bidder.Price) is not { } best)
                return new GroupEvent { GroupId = group.Id, CallId = call.Id, Change = GroupChange.Failed, Reason = "No member has made an offer." };
            if (!call.Manual) return new GroupEvent { GroupId = group.Id, CallId = call.Id, Change = GroupChange.Awarded, AgentId = best.AgentId };
        }

        var isDone = !group.HasEnded && group.Calls.Any(call => call is { EndsGroup: true, State: CallState.Completed }) && !group.Calls.Any(IsActive);
        return isDone ? new GroupEvent { GroupId = group.Id, Change = GroupChange.Ended, Reason = "Its work is done." } : null;
    }

    public static void Apply(Group group, GroupEvent move)
    {
        if (move.Change == GroupChange.Called) group.Calls.Add(move.Call.Clone());

        // A snapshot of an earlier version may lack the call.
        if (group.FindCall(move.CallId) is not { } call) return;

        switch (move.Change)
        {
            case GroupChange.Offered:
                FindBidder(call, move)!.Price = move.Price;
                break;
            case GroupChange.Declined:
                FindBidder(call, move)!.Declined = true;
                break;
            case GroupChange.Awarded:
                call.State = CallState.Awarded;
                call.Winner = move.AgentId;
                call.TaskId = TaskIds.OfCall(group.Id, TaskIds.Hash(Encoding.UTF8.GetBytes($"{call.Id} {call.ClosesAt}")), 1);
                break;
            case GroupChange.Completed or GroupChange.Failed or GroupChange.Cancelled:
                End(call, EndOf(move.Change));
                break;
        }
    }

    /// <summary>Cancels the open calls of a group that ends. Work that was awarded goes on.</summary>
    public static void CancelOpenCalls(Group group)
    {
        foreach (var call in group.Calls.Where(call => call.State == CallState.Open)) End(call, CallState.Cancelled);
    }

    public static bool IsPrice(double price) => double.IsFinite(price) && price >= 0;

    public static bool IsActive(GroupCall call) => call.State is CallState.Open or CallState.Awarded;

    public static bool HasAnswered(Bidder bidder) => bidder.HasPrice || bidder.Declined;

    private static Problem? CheckCall(Group group, GroupCall call)
    {
        if (group.FindCall(call.Id) is not null) return new Problem("duplicate-id", $"The group '{group.Id}' has another call '{call.Id}'. Choose another id.");

        return group.CheckRoom(call.CalculateSize()) ?? call.Bidders.Count switch
        {
            0 => new Problem(IllegalMove, $"No member of '{group.Id}' offers '{call.Capability}'. Add one with: agentnet groups join {group.Id} AGENT"),
            > MaxBidders => new Problem("invalid-request", $"{call.Bidders.Count} members could bid, and the limit is {MaxBidders}. Use a smaller group."),
            _ => null,
        };
    }

    private static string? FindViolation(Group group, GroupCall call, GroupEvent move) => (call.State, move.Change, FindBidder(call, move)) switch
    {
        (CallState.Awarded, GroupChange.Completed or GroupChange.Failed, _) => null,
        (not CallState.Open, _, _) => $"The call '{call.Id}' is no longer open: its state is {call.State.ToString().ToLowerInvariant()}.",
        (_, GroupChange.Completed, _) => $"The call '{call.Id}' is not awarded yet.",
        (_, GroupChange.Cancelled or GroupChange.Failed, _) => null,
        (_, _, null) => $"'{move.AgentId}' was not asked to bid.",
        _ when !group.HasMember(move.AgentId) => $"{move.AgentId} is no longer a member.",
        (_, GroupChange.Awarded, var bidder) => bidder.HasPrice ? null : $"{move.AgentId} has made no offer.",
        (_, _, var bidder) when HasAnswered(bidder) => $"{move.AgentId} has answered already, and cannot change its answer.",
        _ => move.At < call.ClosesAt ? null : $"The time to bid for '{call.Id}' is over.",
    };

    private static Bidder? FindBidder(GroupCall call, GroupEvent move) => call.Bidders.FirstOrDefault(bidder => bidder.AgentId == move.AgentId);

    private static CallState EndOf(GroupChange change) => change switch
    {
        GroupChange.Completed => CallState.Completed,
        GroupChange.Failed => CallState.Failed,
        _ => CallState.Cancelled,
    };

    private static void End(GroupCall call, CallState state)
    {
        call.State = state;
        call.Input = null;
        call.Origin = null;
    }
}
