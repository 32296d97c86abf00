using AgentNet.Messages;

namespace AgentNet.Workers.Operations;

/// <summary>What the history knows of a <see cref="WorkerOperation"/>.</summary>
/// <param name="Number">Its number in the history; 0 while it is not stored.</param>
internal sealed record OperationAnswer(OperationState State, int Number = 0)
{
    public ReadOnlyMemory<byte>? Result { get; init; }

    public Problem? Failure { get; init; }

    public OutcomePlace? Place { get; init; }

    /// <summary>The number of the try that is to run, for a step with retries.</summary>
    public int? Try { get; init; }

    /// <summary>The sub-task of a call that has ended.</summary>
    public string? TaskId { get; init; }

    /// <summary>The index of the contender that has decided a race.</summary>
    public int? Winner { get; init; }

    /// <summary>Whether an open operation waits only for a time, a signal or a person.</summary>
    public bool CanSleep { get; init; }

    /// <summary>The numbers of the calls of the same capability that earlier attempts have made.</summary>
    public IReadOnlyList<int>? Earlier { get; init; }
}
