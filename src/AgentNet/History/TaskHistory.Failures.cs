using AgentNet.History.Operations;
using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Tasks;

namespace AgentNet.History;

/// <summary>Decides which failures are tried again when an attempt fails, and reports mistakes in the code.</summary>
internal sealed partial class TaskHistory
{
    private readonly List<(Operation Operation, long DeliveredAt)> _failures = [];
    private readonly HashSet<(string Code, string Subject)> _warnings = [];
    private Task _reporting = Task.CompletedTask;

    /// <summary>Reports a mistake, and holds the task if the program has chosen that. Returns whether the task goes on.</summary>
    /// <param name="call">The call that has changed, if that is the mistake.</param>
    public bool Warn(CodeWarning warning, Operation? call = null)
    {
        lock (_lock)
        {
            var goesOn = !HoldsFor(call) || _observer?.IgnoresHolds == true || _stored.FindDecision(warning.Code, warning.Subject) is not null;
            if (goesOn) Report(warning);
            else Hold(warning);
            return goesOn;
        }
    }

    /// <summary>Whether the task is held when this call changes.</summary>
    public bool HoldsFor(Operation? call) => Holds || call is { IsTyped: true };

    /// <summary>Holds a task whose input no longer fits, if an earlier attempt has done anything.</summary>
    public async Task HoldIfBegunAsync(string problem)
    {
        if (_stored.IsEmpty && (await Services.FindAsync(new FindTasks { ParentId = TaskId, Limit = 1 }, CancellationToken)).Count == 0) return;

        lock (_lock) Hold(CodeWarnings.StoredDataMismatch(Run.Task.Capability, $"input of '{Run.Task.Capability}'", problem));
    }

    private void Hold(CodeWarning warning)
    {
        if (_isDisposed || Pause?.Result.Problem is not null || (_isClosed && Pause is null)) return;

        Report(warning);
        Append(new HistoryEntry { Held = $"{warning.Code} {warning.Subject}" });

        // Earlier versions cannot release a task, so it tries again by itself while they run.
        var until = Clock.GetUtcNow() + (Services.Format.CanUse(Feature.History) ? SignalRules.LongestWait : TimeSpan.FromMinutes(1));
        Pause = new AttemptPause(until, new AttemptResult { Sleeps = CanSleep, Problem = CodeWarnings.ExplainHold(warning) });
        _waitsForSteps = true;
        Close();
        Kick();
    }

    /// <summary>Writes a warning to the log and the timeline, once in each attempt.</summary>
    private void Report(CodeWarning warning)
    {
        if (!_warnings.Add((warning.Code, warning.Subject))) return;
        _observer?.Warned(warning);

        Services.Logger.LogWarning("Task {TaskId} ({Code}): {Message}", TaskId, warning.Code, warning.Message);
        var (before, step) = (_reporting, TaskStep.OfWarning(new Problem(warning.Code, warning.Message), warning.Subject, Now));
        _reporting = Task.Run(async () =>
        {
            await before;
            await Services.Tasks.RecordAsync(Run.Attempt, step, CancellationToken);
        });
    }

    /// <summary>
    /// The failures that have ended the attempt are tried again by the next one. Those that the code has caught stay, since what it did instead has
    /// happened.
    /// </summary>
    private void ReopenFailures(Exception error)
    {
        var errors = CausesOf(error).ToHashSet();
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
            if (causes.Contains(operation) || deliveredAt > _lastBeginAt || isParallel) amendment.Reopened.Add(record.Number);
            else if (mayBeReplaced && !Holds && !HasValue(record.Begun.Slot)) amendment.Guessed.Add(record.Number);
        }

        if (_failures.Count > 0) Append(new HistoryEntry { Amended = amendment });
    }

    public static IEnumerable<Exception> CausesOf(Exception error) => error switch
    {
        AggregateException several => [error, .. several.InnerExceptions.SelectMany(CausesOf)],
        { InnerException: { } inner } => [error, .. CausesOf(inner)],
        _ => [error],
    };
}
