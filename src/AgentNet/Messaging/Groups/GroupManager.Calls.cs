using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.Messaging.Groups;
using Akka.DependencyInjection;

namespace AgentNet.Groups;

/// <summary>Keeps calls for bids going.</summary>
public sealed partial class GroupManager
{
    private readonly Dictionary<(string Group, string Call), (CallState State, CancellationTokenSource Stop)> _runs = [];

    // The constructor is public, and cannot take this service.
    private CallRunner Runner => field ??= DependencyResolver.For(Context.System).Resolver.GetService<CallRunner>();

    protected override void PostStop()
    {
        foreach (var run in _runs.Values) _ = run.Stop.CancelAsync();
        base.PostStop();
    }

    /// <summary>Makes at most one move, since the next one depends on it. Each recorded move leads here again.</summary>
    private void AdvanceCalls(Advance advance)
    {
        if (!_groups.TryGetValue(advance.GroupId, out var group)) return;

        foreach (var call in group.Calls) Run(group.Id, call);
        if (BiddingRules.FindNextMove(group, _clock.GetUtcNow().ToUnixTimeMilliseconds()) is { } move) Record(move);
    }

    /// <summary>Starts the runner once for each state of a call.</summary>
    private void Run(string groupId, GroupCall call)
    {
        var key = (groupId, call.Id);
        if (_runs.TryGetValue(key, out var run) && run.State == call.State) return;
        if (_runs.Remove(key)) _ = run.Stop.CancelAsync();
        if (!BiddingRules.IsActive(call)) return;

        var runner = Runner;
        var copy = call.Clone();
        var stop = new CancellationTokenSource();
        _runs.Add(key, (call.State, stop));
        _ = Task.Run(() => runner.RunAsync(groupId, copy, stop.Token));
    }

    private IEnumerable<Bidder> FindBidders(IEnumerable<GroupMember> members, string capability) =>
        from member in members
        let agent = AgentId.IsConversation(member.AgentId) ? _registry.View.FindPool(AgentId.PoolOf(member.AgentId)) : _registry.View.Find(member.AgentId)
        where agent?.Capabilities.Contains(capability) == true
        select new Bidder { AgentId = member.AgentId };

    private sealed record Advance(string GroupId);
}
