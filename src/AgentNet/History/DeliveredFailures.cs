using AgentNet.History.Operations;
using AgentNet.Messages;

namespace AgentNet.History;

/// <summary>Decides which failures are tried again when an attempt fails. Used under the lock of its history.</summary>
internal sealed class DeliveredFailures(TaskHistory history)
{
    private readonly List<(Operation Operation, long DeliveredAt)> _failures = [];

    public void Add(Operation operation) => _failures.Add((operation, history.Activity.LastEventAt));

    /// <summary>Finds a failure that an earlier run has caught, and whose incomplete copy now ends the method. The next attempt would run its step again.</summary>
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
        var errors = TaskHistory.CausesOf(error).ToHashSet();
        var causes = _failures.Select(failure => failure.Operation).Where(operation => errors.Contains(operation.Outcome!.Error!)).ToList();
        var causeBegunAt = causes.Count == 0 ? long.MaxValue : causes.Min(cause => cause.BegunAt);

        // The code that has thrown an exception of its own may have replaced a failure by it.
        var thrower = causes.FirstOrDefault();
        var isOwn = thrower is null or StepOperation && error is not (PermanentTaskException or TaskPostponedException or TaskDeclinedException);

        var amendment = new Amendment();
        foreach (var (operation, deliveredAt) in _failures)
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
}
