using System.Globalization;
using AgentNet.Common;
using AgentNet.Durable.Operations;
using AgentNet.Durable.Undo;
using AgentNet.Messages;

namespace AgentNet.Durable.Recording;

/// <summary>The history as people see it, and what a retry of the failed task keeps of it.</summary>
internal sealed partial class StoredHistory
{
    /// <summary>Lists the calls, steps and waits in the order of their beginnings.</summary>
    public IReadOnlyList<OperationSummary> Summarize() => Summarize(Operations);

    /// <param name="from">The name or number of the operation from which the work is done again; empty to continue where the task failed.</param>
    /// <exception cref="AgentNetException">The history has no such operation.</exception>
    public RetryEffects PlanRetry(string from)
    {
        var (kept, again) = SplitFinished(AmendForRetry(from));
        var reopened = Operations.Where(operation => operation is { End: null, CaughtFailure: null, IsDropped: false });
        var failedAfter = reopened.Min(operation => operation.FailedAfter);
        var afterFailure = kept.Where(operation => operation.Number > failedAfter && operation.Begun.Kind is OperationKind.Call or OperationKind.Step);
        var undone = UndoLog.Undone.Select(work => work.Operation).Reverse().ToList();
        var repeated = again.Except(undone.SelectMany(WithOuter)).Except(undone.SelectMany(WithInner));
        return new RetryEffects(Summarize(kept), Summarize(repeated), Summarize(afterFailure), Summarize(undone));
    }

    /// <summary>Returns the history with which a retry of this task begins. It is not stored yet.</summary>
    public StoredHistory Inherit(string from)
    {
        var amendment = AmendForRetry(from);
        var values = Values.Where(value => !UndoLog.IsOfUndos(value.Key)).ToDictionary();

        // The second use of a step's name shares the slot of the first, which may be kept.
        var (kept, again) = SplitFinished(amendment);
        foreach (var slot in again.Select(operation => operation.Begun.Slot).Except(kept.Select(operation => operation.Begun.Slot)))
            values.Remove(NameOf(slot));

        // The attempts of the new task are counted from the beginning.
        var redone = UndoLog.Undone.Select(work => new UndoEntry { Redo = new Redo { Operation = work.Operation.Number, TaskId = work.Result!.TaskId } });
        return new StoredHistory(
            [
                .. _entries, .. redone.Select(entry => new HistoryEntry { Undo = entry }),
                new HistoryEntry { Amended = amendment }, new HistoryEntry { ClosedAttempt = 0 },
            ],
            values,
            nextRow: 0);
    }

    /// <summary>Returns the numbers of the failed operations after whose failure no other has begun.</summary>
    public IEnumerable<int> FindLastFailures()
    {
        var last = Operations.FindLast(operation => operation.Begun.Kind != OperationKind.Value)?.Number ?? 0;
        return NumbersOf(operation => operation.End?.Failure is not null && operation.FailedAfter >= last);
    }

    private static IEnumerable<RecordedOperation> WithOuter(RecordedOperation operation) =>
        operation.Parent is { } outer ? WithOuter(outer).Append(operation) : [operation];

    private IEnumerable<RecordedOperation> WithInner(RecordedOperation step) =>
        Operations.Skip(step.Number - 1).Where(inner => WithOuter(inner).Contains(step));

    private Amendment AmendForRetry(string from)
    {
        var amendment = new Amendment { Restored = { NumbersOf(operation => operation.CaughtFailure is not null) } };

        // An attempt that timed out or was cancelled has not said which failure ended it. One that nothing has followed is tried again.
        amendment.Reopened.Add(FindLastFailures());

        // What a step has done through its own calls and steps is undone with it.
        foreach (var work in UndoLog.Undone)
        {
            amendment.Reopened.Add(WithOuter(work.Operation).Select(operation => operation.Number));
            amendment.Dropped.Add(WithInner(work.Operation).Skip(1).Select(operation => operation.Number));
        }

        if (from == "") return amendment;

        var first = Find(from);
        amendment.Dropped.Add(NumbersOf(operation => operation.Number >= first.Number));
        for (var outer = first.Parent; outer is not null; outer = outer.Parent) amendment.Reopened.Add(outer.Number);
        return amendment;
    }

    private IEnumerable<int> NumbersOf(Func<RecordedOperation, bool> isChosen) => Operations.Where(isChosen).Select(operation => operation.Number);

    private (IEnumerable<RecordedOperation> Kept, IEnumerable<RecordedOperation> Again) SplitFinished(Amendment amendment)
    {
        HashSet<int> again = [.. amendment.Dropped, .. amendment.Reopened];
        var finished = Operations.Where(operation => operation is { IsCompleted: true, IsDropped: false })
            .ToLookup(operation => again.Contains(operation.Number));
        return (finished[false], finished[true]);
    }

    private RecordedOperation Find(string nameOrNumber)
    {
        var listed = Summarize();
        var found = listed.FirstOrDefault(operation => operation.Name == nameOrNumber)
            ?? listed.FirstOrDefault(operation => operation.Number.ToString(CultureInfo.InvariantCulture) == nameOrNumber);
        if (found is not null) return At(found.Number);

        var names = listed.Select(operation => operation.Name).Distinct().ToList();
        throw new AgentNetException("unknown-step", names.Count == 0
            ? $"The task has no step or call '{nameOrNumber}': its history is empty. Retry it without --from."
            : $"The task has no step or call '{nameOrNumber}'{NearestName.Suggest(nameOrNumber, names)}");
    }

    private List<OperationSummary> Summarize(IEnumerable<RecordedOperation> operations) =>
    [
        .. from operation in operations
           where !operation.IsDropped && operation.Begun.Kind != OperationKind.Value
           let begun = operation.Begun
           select new OperationSummary(
               operation.Number,
               begun.Kind == OperationKind.Saved ? "step" : begun.Kind.ToString().ToLowerInvariant(),
               begun is { Kind: OperationKind.Delay, Name: "" } ? begun.Identity : begun.Name,
               operation.End is { HasThrown: true } ? "failed" : operation.IsCompleted ? "completed" : operation.FailedAfter is null ? "open" : "failed",
               operation.End?.TaskId is { Length: > 0 } id ? id : null,
               UndoLog.Find(operation.Number)?.Result?.Note),
    ];
}
