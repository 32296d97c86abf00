using System.Diagnostics;
using AgentNet.Durable.Operations;
using AgentNet.Durable.Warnings;
using AgentNet.Messages;

namespace AgentNet.Durable.Scheduling;

/// <summary>Whether and how an attempt has ended, and what its code gets afterwards. Used under the lock of its history.</summary>
internal sealed class AttemptEnd(TaskHistory history)
{
    // Code that catches the sleep in a loop would otherwise never end.
    private const int MaxThrows = 100;

    private readonly CancellationTokenSource _closing = new();
    private readonly TaskCompletionSource _left = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private (CancellationTokenRegistration Attempt, CancellationTokenRegistration Node)? _watch;
    private Phase _phase;
    private int _throws;
    private long _unwindingSince;

    private enum Phase
    {
        /// <summary>The code begins operations and gets outcomes.</summary>
        Running,

        /// <summary>The method has failed, or its node is stopping. Steps that are running go on to their end, with the steps inside them.</summary>
        Draining,

        /// <summary>The code gets nothing more. Steps that are running are still stored.</summary>
        FinishingSteps,

        /// <summary>The code has got a <see cref="TaskSleepsException"/>. It may have caught that, so nothing that it returns is stored.</summary>
        Unwinding,

        Closed,
    }

    public bool IsRunning => _phase == Phase.Running;

    public bool IsDraining => _phase == Phase.Draining;

    /// <summary>Whether the attempt has ended, and waits for its steps.</summary>
    public bool IsFinishingSteps => _phase is Phase.Draining or Phase.FinishingSteps;

    public bool DeliversOutcomes => IsRunning || IsDraining;

    /// <summary>Whether the code was left where it is, so that an operation that it has begun must not start its work.</summary>
    public bool StopsWork => Pause is not null && !IsDraining;

    public bool IsUnwinding => _phase == Phase.Unwinding;

    /// <summary>Whether new outcomes still enter the history.</summary>
    public bool StoresOutcomes => IsRunning || IsFinishingSteps;

    /// <summary>Whether the result of the attempt is final.</summary>
    public bool IsDisposed { get; private set; }

    /// <summary>A hold ends an attempt whose code still runs, or replaces its sleep. It replaces no other end.</summary>
    public bool CanHold => !IsDisposed && (DeliversOutcomes || Pause is { Result.Problem: null });

    /// <summary>Set when the attempt has ended and the task goes on with another one.</summary>
    public AttemptPause? Pause { get; private set; }

    /// <summary>Set when the history itself has failed, or the attempt was cancelled.</summary>
    public Exception? Error { get; private set; }

    /// <summary>The exception with which the code has ended the attempt.</summary>
    public Exception? Failure { get; private set; }

    /// <summary>Whether another attempt would not help.</summary>
    public bool IsFailureFinal { get; private set; }

    /// <summary>Cancelled when the code gets no more outcomes.</summary>
    public CancellationToken Closing => _closing.Token;

    /// <summary>Ends when the attempt no longer waits for its code.</summary>
    public Task Left => _left.Task;

    /// <summary>Whether the outcome of this operation still enters the history.</summary>
    public bool Accepts(Operation operation) => IsRunning || (IsFinishingSteps && operation is StepOperation);

    /// <summary>Whether what this code does still enters the history.</summary>
    public bool Admits(CodeScope scope) => IsRunning || (IsDraining && RunningSteps.Contain(scope));

    /// <summary>Whether this operation may begin. While the attempt drains, a delay is only recorded, since it counts a retry of its step.</summary>
    public bool Admits(Operation operation) => IsRunning || (operation is StepOperation or DelayOperation && Admits(operation.Scope));

    /// <summary>Begins to watch for the end of the attempt and of the node. Most tasks have no operations, and save this.</summary>
    public void Watch()
    {
        if (_watch is not null || !IsRunning) return;

        // A token that is cancelled already closes the attempt during its registration.
        _watch = (default, default);
        _watch = (
            history.CancellationToken.UnsafeRegister((_, token) => history.Break(new OperationCanceledException(token)), null),
            history.Services.Leaving.UnsafeRegister(_ => history.Pump.RunInBackground(history.HandOverAsync), null));
    }

    /// <summary>Ends an attempt whose code only waits.</summary>
    /// <param name="throws">Whether the code gets a <see cref="TaskSleepsException"/>. Otherwise it is left where it is.</param>
    public void PauseTask(AttemptPause pause, bool throws)
    {
        if (!IsRunning) return;

        Pause = pause;
        if (history.Recorder.OperationCount > 0 || pause.Result.StartsOver) history.Recorder.Append(new HistoryEntry { ClosedAttempt = history.Run.Number });
        MoveTo(throws ? Phase.Unwinding : Phase.Closed);
        _ = history.WriteAsync();
        if (!throws) _left.TrySetResult();
    }

    /// <summary>Leaves the code where it is, once its running steps are stored.</summary>
    public void PauseAfterSteps(AttemptPause pause)
    {
        Pause = pause;
        if (DeliversOutcomes) MoveTo(Phase.FinishingSteps);
        else _left.TrySetResult();
        history.Pump.Kick();
    }

    /// <summary>Ends the attempt because its method has returned.</summary>
    public void CloseAfterMethod()
    {
        Close();
        CancelOperations(_ => true);
    }

    /// <summary>Ends the attempt with an exception of its code, once its running steps have ended.</summary>
    public void Fail(Exception error, bool isFinal)
    {
        Debug.Assert(IsRunning);
        (Failure, IsFailureFinal) = (error, isFinal);
        history.Failures.Reopen(error);
        MoveTo(Phase.Draining);
        if (history.Steps.FindBusy() is not { } step)
        {
            EndDraining();
            return;
        }

        history.Services.Logger.LogInformation(
            "Task {TaskId} has thrown {Exception}, and waits for its step '{Step}' to end.", history.TaskId, error.GetType().Name, step.Begun.Name);

        // A step may await a call or wait of the method.
        CancelOperations(operation => operation is not StepOperation && operation.Scope.Step is null);
        _ = history.WriteAsync();
    }

    /// <summary>Leaves the method where it is, once its running steps have ended.</summary>
    public void HandOver(AttemptPause pause)
    {
        Pause = pause;
        MoveTo(Phase.Draining);
        history.Pump.Kick();
    }

    /// <summary>Leaves the code where it is, and stores nothing more.</summary>
    public void Abandon(AttemptPause pause)
    {
        if (IsDisposed) return;

        history.Recorder.Stop();
        Pause = pause;
        Close();
        _left.TrySetResult();
    }

    /// <summary>Ends the attempt because the history itself cannot go on, or the attempt is cancelled.</summary>
    public void Break(Exception error)
    {
        if (IsDisposed) return;

        // Code that was not left unwinds by itself, and needs its services until then.
        if (Pause is not null || IsDraining) _left.TrySetResult();
        Error ??= error;
        Pause = null;
        history.Recorder.Stop();
        Close();
        CancelOperations(_ => true);
    }

    /// <summary>Answers an operation that the code begins after the attempt has ended.</summary>
    /// <param name="never">The task for code that is left where it is.</param>
    public Task<object?> Refuse(CodeScope scope, Task<object?> never)
    {
        Debug.Assert(!IsRunning);
        scope.OpenCount++;

        // A step that is still stored must not catch a cancellation and make up a result.
        if (Pause is null && !(IsDraining && scope.Step is not null))
            return Task.FromException<object?>(new OperationCanceledException("The attempt has ended.", history.CancellationToken));
        if (IsUnwinding && ++_throws <= MaxThrows) return Task.FromException<object?>(new TaskSleepsException());

        if (IsUnwinding)
        {
            history.Warn(CodeWarnings.SleepSwallowed(history.Run.Task.Capability));
            _left.TrySetResult();
        }

        history.Pump.Kick();
        return never;
    }

    /// <summary>Stops waiting for the code if its steps have ended, or if its method has not ended in time after a wait has thrown.</summary>
    public void LeaveIfDue()
    {
        switch (_phase)
        {
            case Phase.Draining when history.Steps.FindBusy() is null:
                EndDraining();
                break;
            case Phase.FinishingSteps when !history.Open.Any(IsWorkingStep):
                _left.TrySetResult();
                break;
            case Phase.Unwinding:
                var left = history.Services.Times.UnwindTimeout - history.Services.Stopwatch.GetElapsedTime(_unwindingSince);
                if (left > TimeSpan.Zero) history.Pump.WakeIn(left);
                else _left.TrySetResult();
                break;
        }

        static bool IsWorkingStep(Operation operation) => operation is StepOperation { Begun.Kind: OperationKind.Step, IsRunning: true, IsWorking: true };
    }

    public void Dispose()
    {
        Debug.Assert(!IsRunning);
        IsDisposed = true;
        if (IsFinishingSteps) MoveTo(Phase.Closed);
        _watch?.Attempt.Unregister();
        _watch?.Node.Unregister();
    }

    private void EndDraining()
    {
        if (Failure is not null) history.Failures.ReopenLate();
        if (history.Recorder.OperationCount > 0) history.Recorder.Append(new HistoryEntry { ClosedAttempt = history.Run.Number });
        MoveTo(Phase.Closed);
        if (Failure is not null) CancelOperations(_ => true);
        _left.TrySetResult();
    }

    private void Close()
    {
        if (StoresOutcomes) MoveTo(Phase.Closed);
    }

    private void MoveTo(Phase next)
    {
        Debug.Assert(history.Lock.IsHeldByCurrentThread);
        Debug.Assert(
            (_phase, next) is (Phase.Running, not Phase.Running) or (Phase.Draining, Phase.FinishingSteps or Phase.Closed)
                or (Phase.FinishingSteps, Phase.Closed),
            $"An attempt cannot go from {_phase} to {next}.");
        _phase = next;
        if (IsUnwinding) _unwindingSince = history.Services.Stopwatch.GetTimestamp();
        if (_watch is not null) _ = _closing.CancelAsync();
    }

    /// <summary>Ends the operations of code that goes on after its attempt, so that no thread stays blocked. Running steps end by themselves.</summary>
    private void CancelOperations(Func<Operation, bool> isChosen)
    {
        if (history.Open.Count == 0) return;

        var open = history.Open.Where(isChosen).ToList();
        var waiting = open.FindAll(operation => operation is not StepOperation { IsRunning: true });
        ThreadPool.UnsafeQueueUserWorkItem(_ => waiting.ForEach(operation => operation.Done.TrySetCanceled(history.CancellationToken)), null);
        open.ForEach(history.RemoveOpen);
    }
}
