namespace AgentNet.People;

/// <summary>A question was asked, or has ended. See docs/durable/approvals.md.</summary>
public sealed class QuestionEvent
{
    internal QuestionEvent(string id, QuestionEventKind kind, OpenQuestion question, IServiceProvider services)
    {
        Id = id;
        Kind = kind;
        Question = question;
        Services = services;
    }

    /// <summary>Stays the same if the event is delivered again. Use it as an idempotency key.</summary>
    public string Id { get; }

    public QuestionEventKind Kind { get; }

    /// <summary>The question as the inbox shows it. It may have ended by the time that its first event is handled.</summary>
    public OpenQuestion Question { get; }

    /// <summary>Null unless the kind is <see cref="QuestionEventKind.Answered"/>.</summary>
    public Answer? Answer { get; internal init; }

    /// <summary>The tenant of the question, or null. The handler runs for this tenant.</summary>
    public string? Tenant { get; internal init; }

    /// <summary>The services of the program, in a scope for this event.</summary>
    public IServiceProvider Services { get; }

    public CancellationToken CancellationToken { get; internal init; }
}
