using AgentNet.Messages;
using AgentNet.Tenants;

namespace AgentNet.Messaging;

/// <summary>Messages that are not lost. See docs/agents/messages.md.</summary>
public sealed partial class MessageClient
{
    internal DurableSender Durable =>
        field ?? throw new InvalidOperationException("Only the MessageClient from the services of a node can send durable messages.");

    /// <summary>
    /// Stores a message, and returns its id. It is handled at least once, after the earlier durable messages of this sender to this receiver.
    /// </summary>
    /// <param name="timeToLive">A message that still waits after this time becomes a dead letter. The default is 7 days.</param>
    /// <param name="id">Makes the call safe to repeat: a message with the same id is sent once.</param>
    public Task<string> SendDurableAsync(
        string agent, string type, object? content = null, TimeSpan? timeToLive = null, string sender = "", string id = "",
        CancellationToken cancellationToken = default) =>
        SendDurableAsync(NewDurableMessage(agent, type, content, timeToLive, sender, id), cancellationToken);

    /// <summary>Stores a message that may also have a priority, a correlation id and a kind, and returns its id.</summary>
    public async Task<string> SendDurableAsync(AgentMessage message, CancellationToken cancellationToken = default)
    {
        var receiver = message.AgentId;
        CompleteDurable(message, MessageKind.Command);

        // Another node may have registered the agent a moment ago.
        if (Choose(receiver) is null) await registry.RefreshAsync(cancellationToken);
        if (Choose(receiver) is null) throw new AgentNetException("unknown-agent", $"There is no agent '{receiver}'{SuggestAgent(receiver)}");

        await Durable.SendAsync(message, cancellationToken);
        return message.Id;
    }

    /// <summary>Stores a durable message for each agent with a tag, or for all agents, except the sender. Returns their number.</summary>
    public Task<int> BroadcastDurableAsync(
        string type, object? content = null, string tag = "", TimeSpan? timeToLive = null, string sender = "", string id = "",
        CancellationToken cancellationToken = default) =>
        BroadcastDurableAsync(NewDurableMessage("", type, content, timeToLive, sender, id), tag, except: sender, cancellationToken);

    internal async Task<int> BroadcastDurableAsync(AgentMessage message, string tag, string except, CancellationToken cancellationToken)
    {
        message.IsForAll = tag == "";
        return (await SendDurableCopiesAsync(message, FindReceivers(tag, except), cancellationToken)).Count;
    }

    /// <inheritdoc cref="DurableSender.SendCopiesAsync"/>
    internal Task<List<string>> SendDurableCopiesAsync(AgentMessage message, IEnumerable<string> agents, CancellationToken cancellationToken)
    {
        CompleteDurable(message, MessageKind.Broadcast);
        return Durable.SendCopiesAsync(message, agents, cancellationToken);
    }

    internal AgentMessage NewDurableMessage(string agent, string type, object? content, TimeSpan? timeToLive, string sender, string id) =>
        new(NewMessage(agent, type, content, timeToLive: null, sender)) { Id = id, ExpiresAt = DurableSender.GetExpiry(timeToLive?.TotalSeconds, clock) };

    private void CompleteDurable(AgentMessage message, MessageKind kind)
    {
        message.Sender = Tenant.Current.LeaveAgent(message.Sender);
        if (message.ExpiresAt == 0) message.ExpiresAt = DurableSender.GetExpiry(null, clock);
        Complete(message, kind);
    }
}
