using AgentNet.Messages;
using AgentNet.Messaging;
using AgentNet.Messaging.Groups;
using AgentNet.Registry;
using AgentNet.Storage;
using AgentNet.Tenants;
using Akka.DependencyInjection;
using Akka.Persistence;

namespace AgentNet.Groups;

/// <summary>Manages all groups; the cluster has one such actor. Once a second it removes lost members and invites agents for missing capabilities.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial class GroupManager : ReceivePersistentActor, IWithTimers
{
    private const int EventsPerSnapshot = 100;

    private static readonly TimeSpan InvitationTimeout = TimeSpan.FromSeconds(10);

    // Agents move when their node leaves, and all of them start again when the whole cluster restarts.
    private static readonly TimeSpan TimeToReturn = TimeSpan.FromSeconds(30);

    private readonly Cluster _cluster = Cluster.Get(Context.System);
    private readonly Dictionary<string, Group> _groups = [];
    private readonly List<GroupEvent> _invitations = [];
    private readonly Dictionary<string, DateTimeOffset> _missingSince = [];
    private readonly AgentRegistry _registry;
    private readonly MessageClient _messages;
    private readonly TimeProvider _clock;
    private CancellationToken _serverChanged;
    private bool _isFirstCheck = true;

    public GroupManager(AgentRegistry registry, MessageClient messages, AgentNetOptions options, TimeProvider clock)
    {
        (_registry, _messages, _clock) = (registry, messages, clock);
        (JournalPluginId, SnapshotPluginId) = AgentPlugins.Of(Context.System);

        Recover<SnapshotOffer>(offer =>
        {
            foreach (var group in ((AllGroups)offer.Snapshot).Groups) _groups[group.Id] = group;
        });
        Recover<GroupEvent>(Apply);
        Recover<RecoveryCompleted>(_ => ConfirmJournal());

        Command<GroupEvent>(Change);
        Command<Advance>(AdvanceCalls);
        Command<GetGroup>(query => Sender.Tell(_groups.TryGetValue(query.GroupId, out var group) ? group.ToAnswer() : Group.Unknown(query.GroupId)));
        Command<GetGroups>(query => Sender.Tell(Group.Find(_groups.Values, query)));
        Command<Check>(_ => _serverChanged.IsCancellationRequested, _ => Context.Stop(Self));
        Command<Check>(_ =>
        {
            RemoveExpired(options.Tasks.Retention);
            foreach (var group in _groups.Values.Where(group => group.Calls.Count > 0 && (_isFirstCheck || group.Calls.Any(BiddingRules.IsActive))))
                Self.Tell(new Advance(group.Id));

            // A node that is cut off from the others cannot tell which agents are lost.
            var (members, unreachable) = (_cluster.State.Members, _cluster.State.Unreachable);
            if (unreachable.Count * 2 >= members.Count) return;

            // A node that is leaving may stop answering before it is removed.
            CheckMembers([.. unreachable.Where(member => member.Status is MemberStatus.Up or MemberStatus.Down).Select(member => NodeId.Of(member.UniqueAddress))]);
            _isFirstCheck = false;
        });
        Command<Answered>(answer =>
        {
            _invitations.Remove(answer.Invitation);
            if (answer.Change is not { } change) return;

            (answer.Invitation.Change, answer.Invitation.Reason) = (change, answer.Reason);
            if (_groups.GetValueOrDefault(answer.Invitation.GroupId)?.Knows(answer.Invitation) == false) Record(answer.Invitation);
        });
        ReceiveJournalMessages(options.Tasks.Retention);
    }

    public override string PersistenceId => GroupJournal.PersistenceId;

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        base.PreStart();
        Timers.StartPeriodicTimer("check", new Check(), TimeSpan.Zero, TimeSpan.FromSeconds(1));
        Timers.StartPeriodicTimer("clean", new CleanJournal(), TimeSpan.Zero, CleanupInterval);
    }

    /// <summary>A repeated request is answered from the journal, whose last write may have failed, and which a failover may cut short.</summary>
    private void ConfirmJournal()
    {
        var database = DependencyResolver.For(Context.System).Resolver.GetService<Database>();
        _serverChanged = database.ServerChanged;
        if (LastSequenceNr > 0) Task.Run(() => database.ConfirmAsync(CancellationToken.None)).GetAwaiter().GetResult();
    }

    private void Change(GroupEvent request)
    {
        var (wanted, group) = (request.Clone(), _groups.GetValueOrDefault(request.GroupId));
        wanted.At = _clock.GetUtcNow().ToUnixTimeMilliseconds();
        if (group is not null) wanted.Call?.Bidders.Add(FindBidders(group.Members, wanted.Call.Capability));
        if (Group.Check(wanted, group) is { } refusal)
        {
            Sender.Tell(refusal);
        }
        else if (group?.Knows(wanted) == true)
        {
            Sender.Tell(group.ToAnswer());
        }
        else
        {
            // An agent that joins by itself may provide a missing capability.
            if (wanted.Change == GroupChange.Joined && _registry.View.Find(wanted.AgentId) is { } agent)
                wanted.Capabilities.Add(group!.FindGaps().Intersect(agent.Capabilities).Take(1));
            Record(wanted, () => Sender.Tell(_groups[wanted.GroupId].ToAnswer()));
        }
    }

    /// <summary>Replaces lost members that provide a required capability. Other members stay, and get messages again when they are back.</summary>
    private void CheckMembers(HashSet<string> deadNodes)
    {
        foreach (var group in _groups.Values.Where(group => !group.HasEnded))
        {
            foreach (var member in group.Members.Where(member => member.Capability != ""))
            {
                if (FindLoss(member.AgentId, deadNodes) is { } reason)
                    Record(new GroupEvent { GroupId = group.Id, Change = GroupChange.Lost, AgentId = member.AgentId, Reason = reason });
            }

            var gaps = group.FindGaps();
            foreach (var invitation in _invitations.Where(invitation => invitation.GroupId == group.Id)) gaps.Remove(invitation.Capabilities[0]);
            foreach (var capability in gaps) Invite(group, capability, deadNodes);
        }
    }

    /// <summary>Returns why a member counts as lost, or null if it works or may come back soon.</summary>
    private string? FindLoss(string agentId, HashSet<string> deadNodes)
    {
        var agent = _registry.View.Find(agentId);
        if (agent is not null && deadNodes.Contains(agent.Node)) return "Its node does not answer.";

        var status = agent is null ? AgentStatus.Disconnected : _registry.StatusOf(agent);
        if (status != AgentStatus.Disconnected)
        {
            _missingSince.Remove(agentId);
            return status == AgentStatus.Active ? null : $"It is {status.ToString().ToLowerInvariant()}.";
        }

        // Its node died before this manager started. If all nodes were just started, agents come back soon.
        if (agent is not null && _isFirstCheck && Context.System.Uptime > TimeToReturn) return "Its node is gone.";

        _missingSince.TryAdd(agentId, _clock.GetUtcNow());
        return _clock.GetUtcNow() - _missingSince[agentId] < TimeToReturn ? null : "It has not come back.";
    }

    /// <summary>Invites an active agent that has not refused, preferably on a node without other members.</summary>
    private void Invite(Group group, string capability, HashSet<string> deadNodes)
    {
        var taken = group.Members.Select(member => member.AgentId)
            .Concat(_invitations.Where(invitation => invitation.GroupId == group.Id).Select(invitation => invitation.AgentId)).ToList();
        var nodes = taken.ConvertAll(agent => _registry.View.Find(agent)?.Node);
        var able = _registry.View.Offering(capability)
            .Where(agent => _registry.StatusOf(agent) == AgentStatus.Active && !deadNodes.Contains(agent.Node))
            .Where(agent => !taken.Contains(agent.Id) && !group.Recalls(GroupChange.Refused, agent.Id))
            .OrderBy(agent => group.Recalls(GroupChange.Lost, agent.Id))
            .ThenBy(agent => nodes.Count(node => node == agent.Node))
            .ThenBy(_ => Random.Shared.Next())
            .FirstOrDefault();
        if (able is null) return;

        var invitation = new GroupEvent { GroupId = group.Id, Change = GroupChange.Joined, AgentId = able.Id, Capabilities = { capability } };
        _invitations.Add(invitation);
        using var tenant = Tenant.UseTrusted(TenantId.TenantOf(group.Id));
        var content = new GroupInvitation(Tenant.Current.Leave(group.Id), Texts.Shorten(group.Purpose), capability);
        _messages.AskAsync<bool>(able.Id, GroupInvitation.MessageType, content, InvitationTimeout).PipeTo(
            Self,
            success: accepts => new Answered(invitation, accepts ? GroupChange.Joined : GroupChange.Refused),
            failure: error => new Answered(invitation, error is AgentNetException { Code: "no-answer" } ? null : GroupChange.Refused, error.Message));
    }

    private void Record(GroupEvent happened, Action? then = null)
    {
        happened.At = _clock.GetUtcNow().ToUnixTimeMilliseconds();
        happened.ShortenReason();
        Persist(happened, _ =>
        {
            Apply(happened);
            then?.Invoke();
            if (_groups[happened.GroupId].Calls.Count > 0) Self.Tell(new Advance(happened.GroupId));
            if (LastSequenceNr % EventsPerSnapshot == 0) SaveSnapshot(ToSnapshot());
        });
    }

    private void Apply(GroupEvent happened)
    {
        if (happened.Change == GroupChange.Created) _groups[happened.GroupId] = new Group();
        _groups[happened.GroupId].Apply(happened);
    }

    private AllGroups ToSnapshot() => new() { Groups = { _groups.Values.Select(group => group.Clone()) } };

    private sealed record Check;

    /// <param name="Change">Null if the agent has not answered: then an agent is invited again.</param>
    private sealed record Answered(GroupEvent Invitation, GroupChange? Change, string Reason = "");
}
