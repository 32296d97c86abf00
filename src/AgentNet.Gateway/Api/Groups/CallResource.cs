using AgentNet.Gateway.Http;

namespace AgentNet.Gateway.Groups;

/// <summary>A call for bids. Once it is awarded, the task has the result of the work.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record CallResource(
    string Id, string Capability, CallState State, DateTimeOffset? ClosesAt, bool Manual, bool EndsGroup, IReadOnlyList<BidderResource> Bidders,
    string? Winner, string? TaskId)
{
    internal static CallResource Of(GroupCall call) => new(
        call.Id, call.Capability, call.State, call.ClosesAt.ToTime(), call.Manual, call.EndsGroup,
        [.. call.Bidders.Select(bidder => new BidderResource(bidder.AgentId, bidder.HasPrice ? bidder.Price : null, bidder.Declined))],
        call.Winner.OrNull(), call.TaskId.OrNull());
}

/// <summary>A member that was asked to bid, with its answer so far.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record BidderResource(string AgentId, double? Price, bool Declined);
