using AgentNet.Durable.Values;
using AgentNet.Durable.Warnings;
using AgentNet.Messages;

namespace AgentNet.Durable.Operations;

/// <summary>How an operation has ended: its entry for the history, and what the code gets.</summary>
internal sealed record Outcome(OperationEnded End, object? Value, Exception? Error = null)
{
    /// <summary>The content for the operation's slot. The code goes on only when it is stored.</summary>
    public byte[]? SlotContent { get; init; }

    /// <summary>When it happened, if that was before this attempt. Such outcomes come in the order of their times, together with waits that are over.</summary>
    public long? FoundAt { get; init; }

    public CodeWarning? Warning { get; init; }

    /// <summary>Whether the code cannot read the stored outcome. The task is then held for the <see cref="Warning"/>, whatever the settings say.</summary>
    public bool IsMismatch { get; private init; }

    public static Outcome Of(object? value) => new(new OperationEnded(), value);

    public static Outcome OfFailure(Exception error) => new(new OperationEnded { Failure = ExceptionCopy.Write(error) }, null, error);

    public static Outcome OfMismatch(string subject, string what, string problem) =>
        Of(null) with { IsMismatch = true, Warning = CodeWarnings.StoredDataMismatch(subject, what, problem) };
}
