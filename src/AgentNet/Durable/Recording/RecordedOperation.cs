using AgentNet.Durable.Operations;
using AgentNet.Messages;

namespace AgentNet.Durable.Recording;

/// <summary>What the history knows of one call, step or wait.</summary>
internal sealed class RecordedOperation(int number, OperationBegun begun, RecordedOperation? parent)
{
    public int Number => number;

    public OperationBegun Begun => begun;

    /// <summary>The step or race around it.</summary>
    public RecordedOperation? Parent => parent;

    public OperationEnded? End { get; set; }

    /// <summary>The position of its outcome among all outcomes.</summary>
    public int EndPosition { get; set; }

    /// <summary>The number of outcomes that were stored before its beginning, if an earlier attempt began it.</summary>
    public int EndsBefore { get; set; }

    /// <summary>The number of operations that had begun when it failed for the first time; null if it never has.</summary>
    public int? FailedAfter { get; set; }

    /// <summary>The failure that the code had caught, if the operation runs again all the same.</summary>
    public OperationEnded? CaughtFailure { get; set; }

    /// <summary>Whether it is a step whose result is stored. A step that ends after its attempt stores only that, and no entry.</summary>
    public bool HasResult { get; set; }

    /// <summary>Whether a retry does it again as a new operation.</summary>
    public bool IsDropped { get; set; }

    /// <summary>The operation of the running attempt that is this one.</summary>
    public Operation? Live { get; set; }

    /// <summary>Whether the replay will reach its outcome.</summary>
    public bool IsEndQueued { get; set; }

    /// <summary>Whether the operations inside it get no more outcomes, as in a race that has a winner.</summary>
    public bool IsDecided { get; set; }

    /// <summary>Whether it belongs to a branch that has lost its race.</summary>
    public bool IsWithdrawn => parent is { } outer && (outer.IsDecided || outer.IsWithdrawn);

    /// <summary>Whether a step around it has ended, so that a replay does not get here.</summary>
    public bool IsInEndedStep => parent is { } outer && (outer.End is not null || outer.HasResult || outer.IsInEndedStep);

    public bool IsCompleted => End is { Failure: null } || (End is null && HasResult) || begun.Kind == OperationKind.Saved;
}
