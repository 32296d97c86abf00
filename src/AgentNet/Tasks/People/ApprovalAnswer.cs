namespace AgentNet.People;

/// <summary>An answer to an approval that says more than yes or no. Pass it to <c>AnswerAsync</c> as the value.</summary>
public sealed record ApprovalAnswer(bool Approved)
{
    /// <summary>The arguments to change, such as <c>new { amount = 50 }</c>. The question must have an <see cref="OpenQuestion.Edit"/>.</summary>
    public object? Arguments { get; init; }

    /// <summary>Why the user has decided so, in up to 2,000 characters. The model that has made the call reads it.</summary>
    public string? Reason { get; init; }
}
