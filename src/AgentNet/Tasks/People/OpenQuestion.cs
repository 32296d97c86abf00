namespace AgentNet.People;

/// <summary>A question that waits for an answer.</summary>
/// <param name="Id">The id of the question, which is a task.</param>
/// <param name="AgentId">The agent that asks; null if a program asks.</param>
/// <param name="TaskId">The task that the agent works on.</param>
/// <param name="AnswerUntil">When the question expires.</param>
public sealed record OpenQuestion(
    string Id, string Text, IReadOnlyList<string>? Choices, string? AgentId, string? TaskId, DateTimeOffset AskedAt, DateTimeOffset? AnswerUntil)
{
    /// <summary>The position in the inbox, which is higher for later questions. The next page begins after the last number of this one.</summary>
    public long Number { get; init; }

    /// <summary>The users who can answer. If this is null, only clients with keys can.</summary>
    public Addressee? Addressee { get; init; }

    /// <summary>The user to whom the asking task belongs.</summary>
    public string? Person { get; init; }

    /// <summary>Whether the answers are "yes" and "no".</summary>
    public bool IsApproval { get; init; }

    /// <summary>The call that waits for this approval, with all its arguments. Null if code has asked the question.</summary>
    public ApprovalCall? Call { get; init; }

    /// <summary>The arguments that an <see cref="ApprovalAnswer"/> may change. If this is null, an edit is refused with edit-not-allowed.</summary>
    public ApprovalEdit? Edit { get; init; }

    /// <summary>The address at which the user connects an account, which answers the question. The text has it too.</summary>
    public Uri? Link { get; init; }

    /// <summary>The JSON Schema that the answer must fit. If this is null, the answer is a text.</summary>
    public JsonElement? Schema { get; init; }
}
