using System.Runtime.ExceptionServices;
using AgentNet.Durable.Operations;
using AgentNet.Durable.Scheduling;
using AgentNet.Durable.Warnings;
using AgentNet.Messages;
using AgentNet.Storage;

namespace AgentNet.Durable;

/// <summary>Runs the method of the task, and ends the attempt: with its result, or because the task sleeps, is held or starts over.</summary>
internal sealed partial class TaskHistory
{
    private const string Overtaken = "Another attempt has written the history, or the database has lost its end. The task continues from there.";
    private const string NodeStops = "Its node is stopping. The task continues on another node.";

    /// <inheritdoc cref="AttemptEnd.Pause"/>
    public AttemptPause? Pause => End.Pause;

    /// <summary>Whether the attempt has learned from one of its calls that its task has ended.</summary>
    public bool HasTaskEnded { get; private set; }

    public static IEnumerable<Exception> CausesOf(Exception error) => error switch
    {
        AggregateException several => [error, .. several.InnerExceptions.SelectMany(CausesOf)],
        { InnerException: { } inner } => [error, .. CausesOf(inner)],
        _ => [error],
    };

    /// <summary>Returns the result of the method. If the task sleeps or is held, the result does not matter, and this throws.</summary>
    /// <exception cref="TaskSleepsException">The attempt has ended with a <see cref="Pause"/>.</exception>
    public async Task<T> RunMethodAsync<T>(Func<Task<T>> method)
    {
        CodeScope.Current = _method;
        var running = End.IsRunning ? method() : new TaskCompletionSource<T>().Task;
        _method.Running = running;
        if (!running.IsCompleted) await Task.WhenAny(running, End.Left);

        var error = running is { IsCompleted: true, IsCompletedSuccessfully: false } ? FindError(running) : null;
        bool mustWrite;
        lock (Lock)
        {
            if (running.IsCompletedSuccessfully) CrashIfWanted(next: null);
            mustWrite = Settle(error, hasEnded: running.IsCompleted);
        }

        if (End.IsFinishingSteps) await End.Left;
        if (_hasCrashed) await WaitForRequestsAsync();
        if (mustWrite && End.Error is null) await WriteAsync();
        Dispose();
        await Warnings.Reporting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        if (End.Error is { } broken) ExceptionDispatchInfo.Throw(broken);
        if (Pause is null && End.Failure is { } failure) ExceptionDispatchInfo.Throw(failure);
        return Pause is null ? await running : throw new TaskSleepsException();
    }

    /// <summary>Replaces the history by a new input. The method then runs again from its beginning.</summary>
    /// <exception cref="TaskSleepsException">Always, unless the request is refused.</exception>
    public Task StartOverAsync(byte[] input)
    {
        lock (Lock)
        {
            if (End.IsUnwinding) throw new TaskSleepsException();
            if (!End.IsRunning) throw new OperationCanceledException("The attempt has ended.", CancellationToken);
            if (_open.FirstOrDefault(operation => operation is not WaitOperation) is { } open)
                throw new PermanentTaskException(
                    "invalid-request", $"The task cannot start over while '{open.Begun.Name}' has not ended. Await all calls and steps first.");

            Recorder.Append(new HistoryEntry { Round = new RoundBegun { Number = (Round?.Number ?? 0) + 1, Input = ByteString.CopyFrom(input), At = Now } });
            End.PauseTask(new AttemptPause(Clock.GetUtcNow(), new AttemptResult { Sleeps = true, StartsOver = true }), throws: true);
        }

        return Task.FromException(new TaskSleepsException());
    }

    /// <summary>Ends the attempt without storing anything more. The next one continues from what is in the store.</summary>
    public void Abandon()
    {
        lock (Lock) End.Abandon(Postpone(Overtaken));
    }

    /// <inheritdoc cref="AttemptEnd.Break"/>
    public void Break(Exception error)
    {
        lock (Lock) End.Break(error);
    }

    /// <summary>Cancels the token, and through it the operations. Code tells a cancellation from a timeout or another failure by that token.</summary>
    public void CancelEndedTask()
    {
        HasTaskEnded = true;
        CancelAttempt();
    }

    private AttemptPause Postpone(string reason) => new(Clock.GetUtcNow(), new AttemptResult { Problem = new Problem(TaskPostponedException.Code, reason) });

    /// <summary>Looks at how the method has ended. Returns whether the history must be stored for a later attempt.</summary>
    private bool Settle(Exception? error, bool hasEnded)
    {
        if (End.IsUnwinding && hasEnded) CheckSleepHasPassed(error);
        if (End.IsRunning && error is not null && Failures.FindEscapedCopy(error) is { } changed) WarnOfChangedValue(changed);
        if (!End.IsRunning) return End.Error is null;

        if (error is not null)
        {
            Fail(error);
            return true;
        }

        Replay.ReportLeftOut();
        ReportUnawaited();
        ReportPassedFailures();

        // Nothing needs the last entries, but people who read the history would take these calls for open ones.
        if (Recorder.HasRows && !HasDeferred) _ = WriteAsync();
        End.CloseAfterMethod();
        return false;
    }

    /// <param name="error">What the code has thrown after the task fell asleep; null if it has returned.</param>
    private void CheckSleepHasPassed(Exception? error)
    {
        // Task.WhenAll and others turn the exception into another cancellation.
        if (error is not null && CausesOf(error).Any(cause => cause is OperationCanceledException)) return;

        var warning = CodeWarnings.SleepSwallowed(Run.Task.Capability);
        if (Waits.MayHaveThrownUnseen) Advise(warning);
        else Warn(warning);
    }

    private static Exception? FindError(Task ended)
    {
        try
        {
            ended.GetAwaiter().GetResult();
            return null;
        }
        catch (Exception error)
        {
            return error;
        }
    }

    /// <summary>Handles the outcome of a step that was still running when the attempt ended.</summary>
    private async Task ArriveLateAsync(Operation operation, Outcome outcome)
    {
        if (operation is not StepOperation step) return;

        // The loser of a race runs on beside the method, and no sleep passes through it.
        if (End.IsUnwinding && operation.Scope.IsWithdrawn) return;

        // The sleep of a wait inside the step passes through it. If the step has caught that, its result is made up.
        if (End.IsUnwinding)
        {
            CheckSleepHasPassed(outcome.Error);
            operation.Done.TrySetException(new TaskSleepsException());
            return;
        }

        // The step may have caught the cancellation of one of its own operations.
        if (outcome.SlotContent is { } content && Array.TrueForAll(step.Branches, branch => branch.OpenCount == 0) && !operation.Scope.IsWithdrawn)
        {
            Task saving = Services.Payloads.AddAsync(TaskId, NameOf(operation.Record!.Begun.Slot), content, CancellationToken);
            await saving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        if (Pause is null) operation.Done.TrySetCanceled(CancellationToken);
    }

    /// <summary>A node that stops does not wait for a person or a sleeping sub-task. The task waits for them on another node.</summary>
    public async Task HandOverAsync()
    {
        for (; End.IsRunning; await Task.Delay(Times.PollInterval, Clock, CancellationToken))
        {
            if (!OnlyWaits() || await Services.FindAsync(TaskId, CancellationToken) is not ({ PausedSince: > 0 } or { AsksPersonSince: > 0 })) continue;

            lock (Lock)
                if (OnlyWaits()) End.PauseTask(Postpone(NodeStops), throws: false);
        }

        bool OnlyWaits()
        {
            lock (Lock)
                return Activity.Threads.IsEmpty && !Outcomes.HasNewOutcome && !Waits.IsTaking && !Activity.HasWork
                    && !_open.Any(operation => operation is StepOperation { IsWorking: true });
        }
    }

    /// <summary>A node that is about to stop begins no further step. It would not wait for a request to a model, so that keeps the task here.</summary>
    private void HandOverBefore(Operation operation)
    {
        if (!Services.IsAboutToStop || !End.IsRunning || Finder is not null || Activity.HasWork) return;
        if (operation.Begun.Kind == OperationKind.Step && !RunningSteps.Contain(operation.Scope)) End.HandOver(Postpone(NodeStops));
    }

    private void Dispose()
    {
        lock (Lock)
        {
            End.Dispose();
            Pump.StopTimer();
            Waits.StopListening();
        }
    }
}
