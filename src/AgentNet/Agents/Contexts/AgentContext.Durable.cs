using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Tenants;

namespace AgentNet;

/// <summary>Messages that are not lost. See docs/agents/messages.md.</summary>
public abstract partial class AgentContext
{
    // The limits of the work also hold if the agent hands its context to code of another flow.
    private readonly Tenant _workScope = Tenant.Current;

    // Any agent of a pool may continue a task, and must keep the order of its messages.
    private string DurableSender => Agents.AgentId.IsConversation(AgentId) ? AgentId : Agents.AgentId.PoolOf(AgentId);

    /// <summary>
    /// Stores a message, and returns its id. It is handled at least once, after the earlier durable messages of this pool or thread to this
    /// receiver. When a task or the handler of a durable message runs again, the message is not sent again.
    /// </summary>
    /// <param name="timeToLive">A message that still waits after this time becomes a dead letter. The default is 7 days.</param>
    public Task<string> SendDurableAsync(string agent, string type, object? content = null, TimeSpan? timeToLive = null) => SendDurableAsync(
        $"message {type} to {agent}",
        _messages.NewDurableMessage(agent, type, content, timeToLive, DurableSender, id: ""),
        message => _messages.SendDurableAsync(message, CancellationToken));

    /// <summary>Stores a durable message for each other agent, or for those with the tag. Returns the number of receivers.</summary>
    public Task<int> BroadcastDurableAsync(string type, object? content = null, string tag = "", TimeSpan? timeToLive = null) => SendDurableAsync(
        tag == "" ? $"broadcast {type}" : $"broadcast {type} to {tag}",
        _messages.NewDurableMessage("", type, content, timeToLive, DurableSender, id: ""),
        message => _messages.BroadcastDurableAsync(message, tag, except: AgentId, CancellationToken));

    /// <summary>Sends a message under an id that is the same whenever the calling code runs.</summary>
    private protected abstract Task<T> SendOnceAsync<T>(string call, byte[] content, Func<string, Task<T>> send);

    /// <summary>Records that a message was refused, and returns the error for the agent.</summary>
    private protected virtual Task<AgentNetException> RecordRefusalAsync(string type, AgentNetException refusal) => Task.FromResult(refusal);

    private Task<T> SendDurableAsync<T>(string call, AgentMessage message, Func<AgentMessage, Task<T>> send) =>
        SendOnceAsync(call, message.Content.Inline.ToByteArray(), async id =>
        {
            using var scope = Tenant.Current.IsAtWork ? null : _workScope.Resume();
            using var guard = UseGuard();
            try
            {
                return await Retry.WhileUnavailableAsync(() => send(new AgentMessage(message) { Id = Tenant.Current.LeaveId(id) }), CancellationToken);
            }
            catch (AgentNetException refusal) when (refusal.Code == Problem.NotAllowed)
            {
                throw await RecordRefusalAsync(message.Type, refusal);
            }
        });
}
