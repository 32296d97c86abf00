using AgentNet.Gateway.Http;

namespace AgentNet.Gateway.Messaging;

/// <summary>A message that no agent took, or an event of a webhook that was not sent as a signal, and why. The log of the node has it too.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record DeadLetterResource(DateTimeOffset? At, string Node, string AgentId, string Type, string? Sender, RawJson? Content, Problem? Problem)
{
    /// <summary>The id with which it is resent or deleted; null from nodes of earlier versions.</summary>
    public string? Id { get; init; }

    public DateTimeOffset? SentAt { get; init; }

    public int? Priority { get; init; }

    public string? CorrelationId { get; init; }

    public string? ReplyTo { get; init; }

    public MessageKind? Kind { get; init; }

    /// <summary>The webhook that has received the event; null for a message.</summary>
    public string? Webhook { get; init; }

    public string? Tenant { get; init; }

    public static DeadLetterResource Of(DeadLetter letter) => new(
        letter.At.ToTime(), letter.Node, letter.Message.AgentId, letter.Message.Type, letter.Message.Sender.OrNull(), RawJson.Of(letter.Message.Content), letter.Reason)
    {
        Id = letter.Id.OrNull(),
        Webhook = letter.Webhook.OrNull(),
        Tenant = letter.Message.Tenant.OrNull(),
        SentAt = letter.Message.SentAt.ToTime(),
        Priority = letter.Message.HasPriority ? letter.Message.Priority : null,
        CorrelationId = letter.Message.CorrelationId.OrNull(),
        ReplyTo = letter.Message.ReplyTo.OrNull(),
        Kind = letter.Message.HasKind ? letter.Message.Kind : null,
    };
}
