using AgentNet.Agents;
using AgentNet.Common;
using AgentNet.Common.Tenants;
using AgentNet.Messages;
using AgentNet.Messaging;
using AgentNet.Registry;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tenants;

namespace AgentNet.Groups;

/// <summary>Creates groups of agents and sends them messages. Refused requests throw an <see cref="AgentNetException"/>. All requests can be repeated safely.</summary>
public sealed class GroupClient(IRequiredActor<GroupManager> manager, AgentRegistry registry, MessageClient messages)
{
    /// <summary>Creates a group. With capabilities it is a collaboration: an agent is invited for each of them (<see cref="GroupInvitation"/>), and replaced if it is lost.</summary>
    public Task<Group> CreateAsync(string id, string purpose = "", IEnumerable<string>? capabilities = null, CancellationToken cancellationToken = default)
    {
        CheckName(id, "group name");
        var create = new GroupEvent { GroupId = id, Change = GroupChange.Created, Reason = purpose, Capabilities = { capabilities ?? [] } };
        if (create.Capabilities.FirstOrDefault(capability => !registry.View.Offering(capability).Any()) is { } unknown)
            throw new AgentNetException("unknown-capability", $"No agent offers '{unknown}'{NearestName.Suggest(unknown, registry.View.Capabilities)}");
        return ChangeAsync(create, cancellationToken);
    }

    /// <summary>Adds an agent such as "writer-1", or a thread such as "writer@alice".</summary>
    public Task<Group> JoinAsync(string id, string agent, CancellationToken cancellationToken = default) =>
        messages.Choose(agent) == agent
            ? ChangeAsync(new GroupEvent { GroupId = id, Change = GroupChange.Joined, AgentId = agent }, cancellationToken)
            : throw new AgentNetException("unknown-agent", messages.Choose(agent) is { } one
                ? $"'{agent}' is a pool. Name one of its agents, such as {one}."
                : $"There is no agent '{agent}'. Name one such as writer-1; `agentnet agents` lists them.");

    public Task<Group> LeaveAsync(string id, string agent, string reason = "", CancellationToken cancellationToken = default) =>
        ChangeAsync(new GroupEvent { GroupId = id, Change = GroupChange.Left, AgentId = agent, Reason = reason }, cancellationToken);

    /// <summary>Ends a group: no agent can join it any more. Its history is kept as long as ended tasks are.</summary>
    public Task<Group> EndAsync(string id, string reason = "", CancellationToken cancellationToken = default) =>
        ChangeAsync(new GroupEvent { GroupId = id, Change = GroupChange.Ended, Reason = reason }, cancellationToken);

    public async Task<Group> GetAsync(string id, CancellationToken cancellationToken = default) =>
        Tenant.Current.Leave(await AskAsync<Group>(new GetGroup { GroupId = Tenant.Current.Enter(id) }, cancellationToken));

    /// <summary>Stores a value in the state of a group, which can be read but not changed after its end. Null deletes the key.</summary>
    public Task<Group> SetStateAsync(string id, string key, object? value, CancellationToken cancellationToken = default)
    {
        var json = Payload.FromObject(value).Inline;
        CheckName(key, "key");
        CheckSize(json.Length);
        return ChangeAsync(new GroupEvent { GroupId = id, Change = GroupChange.StateSet, Key = key, Value = json.ToStringUtf8() }, cancellationToken);
    }

    /// <summary>Returns a value from the state of a group, or the default if the key does not exist.</summary>
    public async Task<T?> GetStateAsync<T>(string id, string key, CancellationToken cancellationToken = default) =>
        (await GetAsync(id, cancellationToken)).State.TryGetValue(key, out var json) ? JsonSerializer.Deserialize<T>(json, AgentJson.Options) : default;

    /// <summary>All groups by name, without their histories, calls and state.</summary>
    public Task<IReadOnlyList<Group>> GetAllAsync(CancellationToken cancellationToken = default) => ListAsync("", int.MaxValue, cancellationToken);

    /// <summary>Returns the groups whose names follow this one.</summary>
    internal async Task<IReadOnlyList<Group>> ListAsync(string afterId, int limit, CancellationToken cancellationToken)
    {
        var (tenant, groups) = (Tenant.Current, new List<Group>());
        var after = TenantId.Add(tenant.Name, afterId);
        AllGroups page;
        do
        {
            page = await AskAsync<AllGroups>(new GetGroups { Tenant = tenant.Name, AfterId = groups.LastOrDefault()?.Id ?? after }, cancellationToken);
            groups.AddRange(page.Groups);
        }
        while (page.IsCut && groups.Count < limit);

        return [.. groups.Take(limit).Select(tenant.Leave)];
    }

    /// <summary>Sends a message to all members but the sender, and waits for their replies. The reply of a member that failed has a <see cref="AgentReply.Problem"/>.</summary>
    public async Task<IReadOnlyList<AgentReply>> SendAsync(
        string id, string type, object? content = null, TimeSpan? timeout = null, string sender = "", CancellationToken cancellationToken = default) =>
        await SendAsync(id, messages.NewMessage("", type, content, timeout, sender), cancellationToken);

    public async Task<IReadOnlyList<AgentReply>> SendAsync(string id, AgentMessage message, CancellationToken cancellationToken = default)
    {
        var members = await FindReceiversAsync(id, message.Sender, cancellationToken);

        // Members can be conversations of several people. Only the receiver of the replies is the sender's choice.
        message = new AgentMessage(message) { ReplyTo = Tenant.Current.EnterReceiver(message.ReplyTo) };
        using var scope = Tenant.Current.UseStoredNames();
        return await Task.WhenAll(members.Select(async member =>
        {
            var copy = message.Clone();
            (copy.AgentId, copy.IsCopy) = (member, true);
            try
            {
                return await messages.AskAsync(copy, cancellationToken);
            }
            catch (AgentNetException missed)
            {
                return new AgentReply { MessageId = message.Id, AgentId = member, Problem = missed.Problem };
            }
        }));
    }

    /// <summary>Stores a durable message for each member but the sender, and returns these members.</summary>
    /// <param name="messageId">Makes the call safe to repeat: each member gets a message with the same id once.</param>
    public Task<IReadOnlyList<string>> SendDurableAsync(
        string id, string type, object? content = null, TimeSpan? timeToLive = null, string sender = "", string messageId = "",
        CancellationToken cancellationToken = default) =>
        SendDurableAsync(id, messages.NewDurableMessage("", type, content, timeToLive, sender, messageId), cancellationToken);

    internal async Task<IReadOnlyList<string>> SendDurableAsync(string id, AgentMessage message, CancellationToken cancellationToken)
    {
        var members = await FindReceiversAsync(id, message.Sender, cancellationToken);
        message.Id = Tenant.Current.LeaveId(Tenant.Current.Enter(message.Id));
        using var scope = Tenant.Current.UseStoredNames();
        return await messages.SendDurableCopiesAsync(message, members, cancellationToken);
    }

    private async Task<List<string>> FindReceiversAsync(string id, string sender, CancellationToken cancellationToken)
    {
        var group = await GetAsync(id, cancellationToken);
        if (group.HasEnded) throw new AgentNetException("group-ended", $"The group '{id}' has ended and takes no messages. Create another one.");

        return [.. group.Members.Select(member => member.AgentId).Except([Tenant.Current.LeaveAgent(sender)])];
    }

    internal static void CheckName(string name, string what)
    {
        if (TaskRequestRules.IsValidId(name)) return;
        throw new AgentNetException(
            "invalid-id", $"'{name}' is not a valid {what}. Use 1 to {TaskRequestRules.MaxIdLength} letters, digits, '.', '_' and '-'.");
    }

    internal static void CheckSize(int bytes)
    {
        if (bytes <= PayloadStore.MaxInlineSize) return;
        throw new AgentNetException(
            "payload-too-large", $"The content has {bytes} bytes, and the limit is {PayloadStore.MaxInlineSize}. Pass a reference to it.");
    }

    internal async Task<Group> ChangeAsync(GroupEvent change, CancellationToken cancellationToken)
    {
        var tenant = Tenant.Current;
        (change.GroupId, change.AgentId) = (tenant.Enter(change.GroupId), tenant.EnterAgent(change.AgentId));
        return tenant.Leave(await AskAsync<Group>(change, cancellationToken));
    }

    private Task<T> AskAsync<T>(IMessage command, CancellationToken cancellationToken)
    {
        Tenant.Current.RefusePerson("use groups");
        return manager.ActorRef.AskSingletonAsync<T>(command, cancellationToken);
    }
}
