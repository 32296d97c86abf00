using AgentNet.Agents;
using AgentNet.Common;
using AgentNet.Groups;
using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tenants;

namespace AgentNet.Messaging.Groups;

/// <summary>Asks the members for their bids, and runs the task of the winner. Both are safe to repeat, which a new <see cref="GroupManager"/> does.</summary>
internal sealed class CallRunner(
    BiddingClient bidding, MessageClient messages, TaskClient tasks, PayloadStore payloads, AgentNetOptions options, ILogger<CallRunner> logger)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(2);

    /// <summary>Does what the state of the call needs, and tries again after errors until it is cancelled.</summary>
    public async Task RunAsync(string group, GroupCall call, CancellationToken cancellationToken)
    {
        using var tenant = Tenant.UseTrusted(TenantId.TenantOf(group));
        var pending = call.Bidders.Where(bidder => !BiddingRules.HasAnswered(bidder));
        if (call.State == CallState.Awarded) await RepeatAsync(() => RunWorkAsync(group, call, cancellationToken));
        else await Task.WhenAll(pending.Select(bidder => RepeatAsync(() => CollectBidAsync(group, call, bidder.AgentId, cancellationToken))));

        Task RepeatAsync(Func<Task<GroupCall>> step) => Retry.WhileAsync(step, ShouldRetry, RetryDelay, cancellationToken);

        bool ShouldRetry(Exception error)
        {
            if (cancellationToken.IsCancellationRequested) return false;

            logger.LogWarning("The call '{Call}' of group '{Group}' is delayed. Trying again in {Delay}: {Problem}", call.Id, group, RetryDelay, error.Message);
            return true;
        }
    }

    /// <summary>A member that is a conversation is shared on purpose, and must not become one of the person.</summary>
    private static WorkOrigin? OriginFor(GroupCall call, string member, bool keepsPerson) =>
        call.Origin is { } origin && (!keepsPerson || AgentId.IsConversation(member)) ? new WorkOrigin(origin) { KeepsPerson = false } : call.Origin;

    /// <summary>The history of a group is neither encrypted nor forgotten, and the message of an error may repeat the input.</summary>
    private static string Describe(GroupCall call, Problem problem) =>
        call.Input is { SealedFor: not "" } || call.Origin is { Person: not "" } ? $"It has failed with '{problem.Code}'." : problem.Message;

    private async Task<GroupCall> CollectBidAsync(string group, GroupCall call, string member, CancellationToken cancellationToken)
    {
        if (messages.Clock.GetUtcNow().ToUnixTimeMilliseconds() >= call.ClosesAt) return call;

        try
        {
            return await AskAsync(group, call, member, cancellationToken) is { } bid
                ? await bidding.BidAsync(group, call.Id, member, bid, cancellationToken)
                : call;
        }
        catch (AgentNetException late) when (late.Code == BiddingRules.IllegalMove)
        {
            // The call has closed meanwhile, or a client has answered for the member.
            return call;
        }
    }

    /// <summary>Returns null if the member has no handler, or will answer later.</summary>
    private async Task<Bid?> AskAsync(string group, GroupCall call, string member, CancellationToken cancellationToken)
    {
        if (messages.Choose(member) is null) return Bid.Decline("It is no longer in the registry.");

        var input = JsonElement.Parse((await payloads.ReadAsync(call.Input, cancellationToken)).Span);
        var content = Payload.FromObject(new CallForBids(Tenant.Current.LeaveId(group), call.Id, call.Capability, input));
        var message = new AgentMessage { AgentId = member, Type = CallForBids.MessageType, Content = content, CorrelationId = call.Id, IsForAll = true };

        // Like any other message, this one has a person only if the program passes it on.
        message.Origin = OriginFor(call, member, keepsPerson: options.Tasks.PassOrigin);
        var reply = await messages.RequestAsync(message, cancellationToken);
        if (reply.Problem is { } problem) return Bid.Decline(Describe(call, problem));

        try
        {
            var bid = JsonSerializer.Deserialize<Bid>(reply.Content.Inline.Span, AgentJson.Options);
            return bid?.Price is { } price && !BiddingRules.IsPrice(price) ? Bid.Decline("Its price is not a number of 0 or more.") : bid;
        }
        catch (JsonException)
        {
            return Bid.Decline("""Its answer is not a bid such as {"price": 5}.""");
        }
    }

    private async Task<GroupCall> RunWorkAsync(string group, GroupCall call, CancellationToken cancellationToken)
    {
        var problem = await RunTaskAsync(call, cancellationToken);
        var move = new GroupEvent { Change = problem is null ? GroupChange.Completed : GroupChange.Failed, AgentId = call.Winner, Reason = problem ?? "" };
        return await bidding.MoveAsync(group, call.Id, move, cancellationToken);
    }

    /// <summary>Returns why the work was not done, or null if it was.</summary>
    private async Task<string?> RunTaskAsync(GroupCall call, CancellationToken cancellationToken)
    {
        var work = new TaskRequest
        {
            Id = call.TaskId, Name = call.Id, Capability = call.Capability, Agent = call.Winner, Input = call.Input, UsesResults = false,
            Client = call.Client, May = call.May,
        };
        try
        {
            // An earlier manager may have submitted it, and its capability may be gone since.
            if (await tasks.FindAsync(new FindTasks { Ids = { work.Id }, Limit = 1 }, cancellationToken) is [])
                await tasks.SubmitForAsync(OriginFor(call, call.Winner, keepsPerson: true), work, cancellationToken);
        }
        catch (AgentNetException refused) when (!Retry.IsUnavailable(refused))
        {
            return Describe(call, refused.Problem);
        }

        var ended = await tasks.WaitAsync(work.Id, cancellationToken);
        return ended.State == TaskState.Completed ? null : Describe(call, ended.Problem ?? new Problem());
    }
}
