using AgentNet.Durable.Operations;
using AgentNet.Durable.Recording;
using AgentNet.Durable.Replay;
using AgentNet.Durable.Scheduling;
using AgentNet.Durable.Warnings;
using AgentNet.Messages;
using AgentNet.Tenants;

namespace AgentNet.Durable;

/// <summary>What the end of the method shows: how far a failing task has come, cleanup that a retry would pass, and work that nothing has awaited.</summary>
internal sealed partial class TaskHistory
{
    private readonly List<(string Name, Task Task)> _returned = [];

    // The steps that were open when the method returned, until their failure is logged.
    private HashSet<StepOperation>? _leftBehind;

    public RunningSteps Steps => field ??= new RunningSteps(this);

    private CleanupFinder Cleanups { get; } = new();

    /// <summary>
    /// Counts the finished calls, steps and signals that this attempt has passed. If that is more than at the last failure, the task has made progress.
    /// Work that has followed the failure of a step does not count while that step keeps failing.
    /// </summary>
    public int CountFinishedWork()
    {
        lock (Lock)
        {
            var stuckAfter = _stored.Operations.Where(record => record is { IsCompleted: false, Live: { } live } && (record.End is null || live.HasEndedNow))
                .Min(record => record.FailedAfter);
            return _stored.Operations.Take(stuckAfter ?? int.MaxValue).Count(record =>
                record is { IsCompleted: true, Begun.Kind: not (OperationKind.Delay or OperationKind.Value or OperationKind.Saved) } && IsPassed(record));
        }

        static bool IsPassed(RecordedOperation record) =>
            (record.Live?.IsProgress ?? record.IsInEndedStep) && (record.Parent is null || IsPassed(record.Parent));
    }

    /// <summary>Fails the attempt with an exception that cannot reach its method, as in async void. Returns false if it has ended before.</summary>
    public bool TryFail(Exception error)
    {
        lock (Lock)
        {
            if (!End.IsRunning) return false;

            Fail(error);
            return true;
        }
    }

    /// <summary>Notes the task that the code gets for a call or step, so that a failure which it never awaits is reported.</summary>
    public Task<T> Watch<T>(string name, Task<T> returned)
    {
        lock (Lock) _returned.Add((name, returned));
        return returned;
    }

    /// <summary>Makes the next attempt do calls again whose results the code could not use.</summary>
    /// <param name="asNew">Whether the calls may then have another input.</param>
    public void Repeat(IEnumerable<CallOperation> calls, bool asNew)
    {
        var amendment = new Amendment();
        (asNew ? amendment.Dropped : amendment.Reopened).Add(calls.Select(call => call.Record!.Number));
        lock (Lock)
            if (End.IsRunning) Recorder.Append(new HistoryEntry { Amended = amendment });
    }

    private void Fail(Exception error)
    {
        if (Finder is null && TryHoldForBuild(error)) return;

        var isFinal = error is PermanentTaskException || Failures.HasFinalCause(error);
        if (!isFinal && Finder is null) CheckCleanup(error);
        if (End.IsRunning) End.Fail(error, isFinal);
    }

    private void CheckCleanup(Exception error)
    {
        var maxRetries = Run.Task.HasMaxRetries ? Run.Task.MaxRetries : Options.Tasks.MaxRetries;
        if (maxRetries == 0 && error is not (TaskPostponedException or TaskDeclinedException)) return;
        if (Cleanups.Find(CausesOf(error).ToHashSet()) is not { } cleanup) return;

        // A sub-task that has failed stays failed, so a retry does no more work.
        var cause = Failures.FindCauses(error).FirstOrDefault();
        if (cause is CallOperation) return;

        var warning = FailureWarnings.RetryAfterCleanup(
            cleanup.Begun.Name, cause is null ? $"an exception ({error.GetType().Name})" : $"the failure of '{cause.Begun.Name}'");

        // Code that throws another exception may have collected the failures of independent items, for which a retry is right.
        var holds = Options.Tasks.HoldRetryAfterCleanup && cause?.Outcome!.Error == error
            && Observer?.IgnoresHolds != true && _stored.FindDecision(warning.Code, warning.Subject) is null;
        if (holds) Warnings.Hold(warning with { Message = $"{warning.Message} `agentnet retry ID --reuse` allows the retry of this task." });
        else Warnings.Report(warning);
    }

    /// <summary>Reports the failures that a method has returned in spite of.</summary>
    private void ReportPassedFailures()
    {
        if (Finder is not null) return;

        foreach (var (name, _) in _returned.Where(work => TaskInternals.IsFailureUnobserved(work.Task)))
            Warnings.Report(FailureWarnings.FailureUnawaited(Run.Task.Capability, name), isCertain: false);

        // The code may have caught these, or lost them in an async method of its own that nothing awaits.
        foreach (var step in Failures.All.OfType<StepOperation>().Where(step => step.IsLogged))
        {
            Services.Logger.LogInformation(
                step.Outcome!.Error, "Task {TaskId} completes although its step '{Step}' has failed.", TaskId, step.Begun.Name);
        }
    }

    /// <summary>Logs the exception of a step that the method has left behind, since no code will get it.</summary>
    private void LogLateFailure(StepOperation step, Exception? error)
    {
        lock (Lock)
            if (error is null or OperationCanceledException || _leftBehind?.Remove(step) != true) return;

        Services.Logger.LogWarning(
            error, "The step '{Step}' has failed, and the task {TaskId} has completed without it. (user {Person})",
            step.Begun.Name, TaskId, Tenant.LoggedPerson);
    }

    /// <summary>Reports the calls and steps that are open when the method returns, unless they look like the losers of a Task.WhenAny.</summary>
    private void ReportUnawaited()
    {
        if (_open.Count == 0 || Finder is not null) return;

        _leftBehind = [.. _open.OfType<StepOperation>().Where(step => step.IsLogged)];
        foreach (var step in _leftBehind.ToList()) LogLateFailure(step, step.Outcome?.Error);

        // A time limit has ended since its beginning, or an equal call that was begun with it. Equal steps are the items of a loop.
        var winners = _stored.Operations.Select(record => record.Live).OfType<Operation>().Where(operation => !_open.Contains(operation))
            .Select(operation => (operation.Group, operation.Begun.Name)).ToHashSet();
        var unawaited = _open.Where(operation => IsUnfinishedWork(operation) && operation.Group >= Outcomes.DeliveriesUntilLastWait
            && (operation is StepOperation || !winners.Contains((operation.Group, operation.Begun.Name))));
        if (unawaited.MinBy(operation => operation.BegunAt) is not { } first) return;

        // After any other outcome it may have lost a race all the same, which must not fail a user's test.
        var warning = FailureWarnings.WorkUnawaited(Run.Task.Capability, first.Begun.Name, isStep: first is StepOperation);
        Warnings.Report(warning, isCertain: first.Group == Outcomes.Deliveries);

        static bool IsUnfinishedWork(Operation operation) =>
            operation is { Begun.IsUnordered: false, Outcome: null or { Error: not null }, Record: null or { IsCompleted: false } }
            && operation is { Begun.Kind: OperationKind.Call } or { Begun.Kind: OperationKind.Step, IsWorking: true };
    }
}
