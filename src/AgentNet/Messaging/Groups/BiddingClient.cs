using AgentNet.Common.Tenants;
using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tenants;

namespace AgentNet.Groups;

/// <summary>Calls for bids in a group. Illegal moves throw an <see cref="AgentNetException"/>. All requests can be repeated safely.</summary>
public sealed class BiddingClient(GroupClient groups, TaskAdmission admission, PayloadStore payloads, TimeProvider clock)
{
    private static readonly TimeSpan MaxTimeToBid = TimeSpan.FromDays(30);

    /// <summary>Asks the members that offer a capability for their prices. The winner gets a task with this input.</summary>
    /// <param name="call">The name of the call, which is unique in its group.</param>
    public Task<GroupCall> CallAsync(
        string group, string call, string capability, object? input = null, BiddingOptions? options = null, CancellationToken cancellationToken = default) =>
        CallAsync(group, call, new TaskRequest { Capability = capability, Input = Payload.FromObject(input) }, options ?? new(), cancellationToken);

    /// <summary>Offers or declines for a member whose handler has not done so.</summary>
    public Task<GroupCall> BidAsync(string group, string call, string agent, Bid bid, CancellationToken cancellationToken = default)
    {
        var move = new GroupEvent { Change = bid.Price is null ? GroupChange.Declined : GroupChange.Offered, AgentId = agent, Reason = bid.Reason ?? "" };
        if (bid.Price is { } price) move.Price = price;
        return MoveAsync(group, call, move, cancellationToken);
    }

    /// <summary>Gives the work to a member that has made an offer.</summary>
    public Task<GroupCall> AwardAsync(string group, string call, string agent, CancellationToken cancellationToken = default) =>
        MoveAsync(group, call, new GroupEvent { Change = GroupChange.Awarded, AgentId = agent }, cancellationToken);

    /// <summary>Cancels a call that is not awarded yet.</summary>
    public Task<GroupCall> CancelAsync(string group, string call, string reason = "", CancellationToken cancellationToken = default) =>
        MoveAsync(group, call, new GroupEvent { Change = GroupChange.Cancelled, Reason = reason }, cancellationToken);

    public async Task<GroupCall> GetAsync(string group, string call, CancellationToken cancellationToken = default) =>
        GetCall(await groups.GetAsync(group, cancellationToken), call);

    internal async Task<GroupCall> CallAsync(string group, string callId, TaskRequest work, BiddingOptions options, CancellationToken cancellationToken)
    {
        GroupClient.CheckName(callId, "name of a call");
        GroupClient.CheckSize(work.Input.Inline.Length);
        if (options.TimeToBid <= TimeSpan.Zero || options.TimeToBid > MaxTimeToBid)
            throw new AgentNetException("invalid-request", $"The time to bid is out of range. Use more than 0 and up to {MaxTimeToBid.Days} days.");

        work.UsesResults = false;
        await admission.CheckAsync(work, cancellationToken);

        // What the winner's task could not do is refused now.
        var origin = Tenant.Current.PassOn(Way.Bid);
        origin?.ApplyTo(work.Clone());
        await WorkGuard.CheckAsync([work], cancellationToken);
        var call = new GroupCall
        {
            Id = callId,
            Capability = work.Capability,
            Input = payloads.Seal(Tenant.Current.Enter(group), work.Input),
            Fingerprint = EndedTask.FingerprintOf(new TaskRequest(work) { Name = $"{options.Manual} {options.EndsGroup}" }),
            ClosesAt = (clock.GetUtcNow() + options.TimeToBid).ToUnixTimeMilliseconds(),
            Manual = options.Manual,
            EndsGroup = options.EndsGroup,
            Client = work.Client,
            May = work.May,
            Origin = origin,
        };
        var move = new GroupEvent { Change = GroupChange.Called, Call = call, Capabilities = { call.Capability } };
        return await MoveAsync(group, callId, move, cancellationToken);
    }

    internal async Task<GroupCall> MoveAsync(string group, string call, GroupEvent move, CancellationToken cancellationToken) =>
        GetCall(await groups.ChangeAsync(new GroupEvent(move) { GroupId = group, CallId = call }, cancellationToken), call);

    private static GroupCall GetCall(Group group, string call) => group.FindCall(call) ?? throw new AgentNetException(BiddingRules.Unknown(group, call));
}
