using AgentNet.Gateway.Access;
using AgentNet.Gateway.Http;
using AgentNet.Messaging;

namespace AgentNet.Gateway.Messaging;

/// <summary>A message to an agent ("greeter-1", any "greeter", "greeter@alice"), or to all agents with a tag.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record MessageBody(string Type, string? Agent = null, RawJson? Content = null, string? Tag = null, string? Sender = null, double? TimeToLiveSeconds = null)
{
    private const double DefaultTimeToLive = 30;

    /// <summary>0 to 10, larger first; 5 by default. Messages that name a capability wait in this order when its agents are busy.</summary>
    public int? Priority { get; init; }

    /// <summary>The same for all messages of one exchange; by default the id of the first.</summary>
    public string? CorrelationId { get; init; }

    /// <summary>The agent that gets the reply, as a message "TYPE_reply" or "TYPE_failed". The request does not wait for it.</summary>
    public string? ReplyTo { get; init; }

    /// <summary>What the message is for the agent; by default a query, since the client waits for the reply.</summary>
    public MessageKind? Kind { get; init; }

    /// <summary>Stores the message instead of waiting for a reply. It is handled at least once, in order, and lives for 7 days by default.</summary>
    public bool? Durable { get; init; }

    /// <summary>The id of a durable message. A repeated request with the same id sends it once.</summary>
    public string? Id { get; init; }

    public AgentMessage ToMessage() => CreateMessage(TimeProvider.System);

    /// <summary>Returns the message as sent by the client of a request.</summary>
    internal AgentMessage ToMessage(HttpContext http)
    {
        var message = CreateMessage(http.RequestServices.GetRequiredService<TimeProvider>()).SentBy(http);
        if (Durable == true && message.Id == "") message.Id = IdempotencyKey.Of(http.Request);
        return message;
    }

    private AgentMessage CreateMessage(TimeProvider clock)
    {
        if (string.IsNullOrEmpty(Type)) throw new AgentNetException("invalid-request", "The message has no type. Name one that the agent handles, or one of its capabilities.");
        if (Id is not null && Durable != true)
            throw new AgentNetException("invalid-request", "Only a durable message can have an id of yours. Make it durable, or leave out the id.");

        var message = new AgentMessage
        {
            Id = Id ?? "",
            AgentId = Agent ?? "",
            Type = Type,
            Content = Content is null ? null : PayloadStore.ToInline(Content.Utf8),
            Sender = Sender ?? "",
            CorrelationId = CorrelationId ?? "",
            ReplyTo = ReplyTo ?? "",
        };
        if (Durable == true) message.ExpiresAt = DurableSender.GetExpiry(TimeToLiveSeconds, clock);
        else message.SetTimeToLive(TimeToLiveSeconds ?? DefaultTimeToLive, clock);
        if (Priority is { } priority) message.Priority = priority;
        if (Kind is { } kind) message.Kind = kind;
        return message;
    }
}
