namespace AgentNet.Durable.Warnings;

/// <summary>A mistake in the code of a task. See <see cref="CodeWarnings"/>.</summary>
/// <param name="Subject">The capability or step that it is about.</param>
internal sealed record CodeWarning(string Code, string Subject, string Message)
{
    /// <summary>Whether an operator can drop the call that it is about.</summary>
    public bool MayDrop { get; init; }
}
