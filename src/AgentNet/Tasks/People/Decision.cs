namespace AgentNet.People;

/// <summary>How an approval has ended. It is kept as long as the audit log, also if its thread is deleted.</summary>
/// <param name="Number">Higher for later decisions. The next page begins before the last number of this one.</param>
/// <param name="CallHash">The SHA-256 of the tool, a line feed and the arguments. Without a tool, that of the question's text.</param>
public sealed record Decision(long Number, string QuestionId, DateTimeOffset At, DecisionOutcome Outcome, string CallHash)
{
    /// <summary>Null if the question was for clients with keys.</summary>
    public Addressee? Addressee { get; init; }

    /// <summary>The name in the answer. Null if it had none, or if that user was forgotten.</summary>
    public string? By { get; init; }

    /// <summary>Null if code has asked the question, and no call waited for it.</summary>
    public string? Tool { get; init; }

    /// <summary>The question. This and the following are null once they are forgotten, or older than tasks are kept.</summary>
    public string? Text { get; init; }

    /// <summary>The user whose task has asked.</summary>
    public string? Person { get; init; }

    public string? Reason { get; init; }

    /// <summary>All arguments, with the approver's edits. Null if they exceed 64 KiB.</summary>
    public JsonElement? Arguments { get; init; }

    /// <summary>The names of the arguments that the approver has changed.</summary>
    public IReadOnlyList<string>? Edited { get; init; }
}
