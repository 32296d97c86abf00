using System.Collections.Concurrent;
using System.Text;
using AgentNet.Common.Tenants;
using AgentNet.Messages;
using AgentNet.Messaging;
using AgentNet.State;
using AgentNet.Tasks;
using AgentNet.Tasks.Client;

namespace AgentNet;

/// <summary>The context of a message, for methods with [MessageHandler].</summary>
public sealed class MessageContext : AgentContext
{
    private readonly AgentMessage _message;
    private ConcurrentDictionary<string, int>? _sentCounts;

    internal MessageContext(AgentMessage message, AgentMemory memory, SharedState state, MessageClient messages, CancellationToken cancellationToken)
        : base(message.AgentId, memory, state, messages, cancellationToken) => _message = message;

    /// <summary>The same each time a durable message is delivered, so that a handler can recognize a repetition.</summary>
    public string MessageId => _message.Id;

    /// <summary>The agent that sent the message; empty for programs. Agents of a pool send durable messages under its name.</summary>
    public string Sender => _message.Sender;

    /// <summary>When it was sent, by the clock of the sender's node.</summary>
    public DateTimeOffset SentAt => DateTimeOffset.FromUnixTimeMilliseconds(_message.SentAt);

    /// <summary>0 to 10. Messages for handlers do not wait for each other. Those that name a capability wait as tasks, and the larger comes first.</summary>
    public int Priority => _message.EffectivePriority;

    /// <summary>The same for all messages of one exchange.</summary>
    public string CorrelationId => _message.CorrelationId;

    /// <summary>The agent that gets the reply as a message; empty when only the sender does.</summary>
    public string ReplyTo => _message.ReplyTo;

    public MessageKind Kind => _message.Kind;

    /// <summary>The task of a durable message; null for other messages.</summary>
    internal TaskRequest? DurableTask { get; init; }

    internal override TaskRequest Request => field ??= DurableTask ?? Work.Of(_message, passesAll: true).Task;

    internal WorkOrigin? Origin => _message.Origin;

    private ConcurrentDictionary<string, int> SentCounts => LazyInitializer.EnsureInitialized(ref _sentCounts);

    private protected override Task<T> SendOnceAsync<T>(string call, byte[] content, Func<string, Task<T>> send)
    {
        if (DurableTask is null) return send(NewTaskId.Create());

        // The copies of a broadcast have the same id, and differ in their receiver.
        var hash = TaskIds.Hash([.. Encoding.UTF8.GetBytes($"{Request.Agent} {call}"), 0, .. content]);
        return send(TaskIds.OfCall(MessageId, hash, SentCounts.AddOrUpdate(hash, 1, (_, count) => count + 1)));
    }
}
