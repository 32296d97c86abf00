using AgentNet.Durable.Operations;
using AgentNet.Durable.Values;
using AgentNet.Durable.Warnings;
using AgentNet.Messages;

namespace AgentNet.Durable.Replay;

/// <summary>Decides which failures are tried again when an attempt fails. Used under the lock of its history.</summary>
internal sealed class DeliveredFailures(TaskHistory history)
{
    private readonly List<(Operation Operation, long DeliveredAt)> _failures = [];

    // The number of failures that the code had got when its method failed.
    private int _countAtFailure;

    public IEnumerable<Operation> All => _failures.Select(failure => failure.Operation);

    public void Add(Operation operation) => _failures.Add((operation, history.Activity.LastEventAt));

    /// <summary>Returns the operations whose failures have led to this exception, the innermost first.</summary>
    public List<Operation> FindCauses(Exception error)
    {
        var errors = TaskHistory.CausesOf(error).ToHashSet();
        return [.. _failures.Select(failure => failure.Operation).Where(operation => errors.Contains(operation.Outcome!.Error!))];
    }

    /// <summary>Whether this exception comes from a step that has used up its own retries.</summary>
    public bool HasFinalCause(Exception error) => FindCauses(error).Exists(cause => cause.Outcome!.End.IsFinal);

    /// <summary>Finds a failure that an earlier run has caught, and whose incomplete copy now ends the method. Its step would run again.</summary>
    public CodeWarning? FindEscapedCopy(Exception error) =>
    (
        from operation in _failures.Select(failure => failure.Operation)
        where !operation.HasEndedNow && TaskHistory.CausesOf(error).Contains(operation.Outcome!.Error)
        let loss = operation.Record!.End?.Failure is { } stored ? ExceptionCopy.FindLoss(stored) : null
        where loss is not null
        select CodeWarnings.FailureUnreadable(operation.Begun.Name, loss)
    ).FirstOrDefault();

    /// <summary>
    /// The failures that have ended the attempt are tried again by the next one. Those that the code has caught stay, since what it did instead has
    /// happened.
    /// </summary>
    public void Reopen(Exception error)
    {
        _countAtFailure = _failures.Count;
        var causes = FindCauses(error);
        var causeBegunAt = causes.Count == 0 ? long.MaxValue : causes.Min(cause => cause.BegunAt);

        // The code that has thrown an exception of its own may have replaced a failure by it.
        var thrower = causes.FirstOrDefault();
        var isOwn = thrower is null or StepOperation && error is not (PermanentTaskException or TaskPostponedException or TaskDeclinedException);

        var amendment = new Amendment();
        foreach (var (operation, deliveredAt) in _failures.Where(failure => MayRunAgain(failure.Operation)))
        {
            // Task.WhenAll throws only one of the failures of its branches.
            var isParallel = deliveredAt > causeBegunAt && !operation.HasReaction && !causes.Contains(operation.Scope.Step!);
            var mayBeReplaced = isOwn && operation is StepOperation { HasEndedNow: true } && operation.Scope.Step == thrower;
            var record = operation.Record!;
            if (causes.Contains(operation) || deliveredAt > history.Activity.LastBeginAt || isParallel) amendment.Reopened.Add(record.Number);
            else if (mayBeReplaced && !history.Holds && !history.HasValue(record.Begun.Slot)) amendment.Guessed.Add(record.Number);
        }

        if (_failures.Count > 0) history.Recorder.Append(new HistoryEntry { Amended = amendment });
    }

    /// <summary>
    /// Steps that have failed while the attempt waited for them are tried again too, since the method could no longer react. A failure stays if the step
    /// around it has caught it and begun other work, or has succeeded.
    /// </summary>
    public void ReopenLate()
    {
        var late = _failures.Skip(_countAtFailure).Select(failure => failure.Operation).Where(operation => operation.HasEndedNow).ToList();
        var escaped = late.Where(operation => operation.Scope.Step is null).SelectMany(operation => FindCauses(operation.Outcome!.Error!));
        var unanswered = late.Where(operation => !operation.HasReaction && operation.Scope.Step?.Outcome is { Error: not null });
        var reopened = escaped.Union(unanswered).Where(MayRunAgain).Select(operation => operation.Record!.Number).ToList();
        if (reopened.Count > 0) history.Recorder.Append(new HistoryEntry { Amended = new Amendment { Reopened = { reopened } } });
    }

    /// <summary>A step that has used up its own retries runs again only if the failed task is retried.</summary>
    private bool MayRunAgain(Operation operation) => !operation.Outcome!.End.IsFinal || history.End.IsFailureFinal;
}
