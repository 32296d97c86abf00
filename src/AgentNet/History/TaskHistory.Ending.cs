using System.Runtime.ExceptionServices;
using AgentNet.History.Operations;
using AgentNet.Messages;
using AgentNet.Storage;

namespace AgentNet.History;

/// <summary>Runs the method of the task, and ends the attempt: with its result, or because the task sleeps, is held or starts over.</summary>
internal sealed partial class TaskHistory
{
    // Code that catches the sleep in a loop would otherwise never end.
    private const int MaxThrows = 100;

    private readonly CancellationTokenSource _closing = new();
    private readonly TaskCompletionSource _left = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private CancellationTokenRegistration _cancellation;
    private CancellationTokenRegistration _leaving;
    private Exception? _error;
    private bool _isWatching;
    private bool _isClosed;
    private bool _isDisposed;
    private bool _hasThrown;
    private bool _waitsForSteps;
    private int _throws;

    /// <summary>Set when the attempt has ended and the task goes on with another one.</summary>
    public AttemptPause? Pause { get; private set; }

    /// <summary>Returns the result of the method. If the task sleeps or is held, the result does not matter, and this throws.</summary>
    /// <exception cref="TaskSleepsException">The attempt has ended with a <see cref="Pause"/>.</exception>
    public async Task<T> RunMethodAsync<T>(Func<Task<T>> method)
    {
        CodeScope.Current = _method;
        var running = _isClosed ? new TaskCompletionSource<T>().Task : method();
        _method.Running = running;
        if (!running.IsCompleted) await Task.WhenAny(running, _left.Task);

        var error = running is { IsCompleted: true, IsCompletedSuccessfully: false } ? FindError(running) : null;
        bool mustWrite;
        lock (_lock)
        {
            if (running.IsCompletedSuccessfully) CrashIfWanted(next: null);
            mustWrite = Settle(error, hasEnded: running.IsCompleted);
        }

        if (_waitsForSteps) await _left.Task;
        if (_hasCrashed) await WaitForRequestsAsync();
        if (mustWrite) await WriteAsync();
        Dispose();
        if (Pause is { Result.Sleeps: true }) await RaiseFormatAsync();
        await _reporting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        if (_error is not null) ExceptionDispatchInfo.Throw(_error);
        return Pause is null ? await running : throw new TaskSleepsException();
    }

    /// <summary>Replaces the history by a new input. The method then runs again from its beginning.</summary>
    /// <exception cref="TaskSleepsException">Always, unless the request is refused.</exception>
    public Task StartOverAsync(byte[] input)
    {
        lock (_lock)
        {
            if (_hasThrown) throw new TaskSleepsException();
            if (_isClosed) throw new OperationCanceledException("The attempt has ended.", CancellationToken);
            if (_open.FirstOrDefault(operation => operation is not WaitOperation) is { } open)
                throw new PermanentTaskException("invalid-request", $"The task cannot start over while '{open.Begun.Name}' has not ended. Await all calls and steps first.");

            Append(new HistoryEntry { Round = new RoundBegun { Number = (Round?.Number ?? 0) + 1, Input = ByteString.CopyFrom(input), At = Now } });
            Close(new AttemptPause(Clock.GetUtcNow(), new AttemptResult { Sleeps = true, StartsOver = true }), throws: true);
        }

        return Task.FromException(new TaskSleepsException());
    }

    /// <summary>Ends the attempt without storing anything more. The next one continues from what is in the store.</summary>
    public void Abandon()
    {
        lock (_lock)
        {
            if (_isDisposed) return;

            _writer.Stop();
            Pause = Postpone("Another attempt has written the history of the task. The task continues from there.");
            _waitsForSteps = false;
            Close();
            _left.TrySetResult();
        }
    }

    /// <summary>The first task that sleeps changes the format of the store. That blocks, so it must not happen under the lock.</summary>
    private Task RaiseFormatAsync() => Retry.WhileUnavailableAsync(() => Task.FromResult(Services.Format.TryUse(Feature.Sleep)), CancellationToken);

    private AttemptPause Postpone(string reason) => new(Clock.GetUtcNow(), new AttemptResult { Problem = new Problem(TaskPostponedException.Code, reason) });

    /// <summary>Ends the attempt because the history itself cannot go on, or the attempt is cancelled.</summary>
    private void Break(Exception error)
    {
        lock (_lock)
        {
            if (_isDisposed) return;

            // Code that was not left unwinds by itself, and needs its services until then.
            if (Pause is not null) _left.TrySetResult();
            (_error, Pause) = (_error ?? error, null);
            _writer.Stop();
            _waitsForSteps = false;
            Close();
            Abort();
        }
    }

    /// <summary>Looks at how the method has ended. Returns whether the history must be stored for a later attempt.</summary>
    private bool Settle(Exception? error, bool hasEnded)
    {
        if (_hasThrown && hasEnded) CheckSleepHasPassed(error);
        if (_isClosed) return _error is null;

        if (error is not null && _stored.Operations.Count > 0)
        {
            ReopenFailures(error);
            Append(new HistoryEntry { ClosedAttempt = Run.Number });
        }
        else if (error is null)
        {
            ReportLeftOut();

            // Nothing needs the last entries, but people who read the history would take these calls for open ones.
            if (_stored.NextRow > 0 || _writer.Written > 0) _ = WriteAsync();
        }

        Close();
        Abort();
        return error is not null;
    }

    /// <param name="error">What the code has thrown after the task fell asleep; null if it has returned.</param>
    private void CheckSleepHasPassed(Exception? error)
    {
        // Task.WhenAll and others turn the exception into another cancellation.
        if (error is null || !CausesOf(error).Any(cause => cause is OperationCanceledException)) Warn(CodeWarnings.SleepSwallowed(Run.Task.Capability));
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

    /// <param name="throws">Whether the code gets a <see cref="TaskSleepsException"/>. Otherwise it is left where it is.</param>
    private void Close(AttemptPause pause, bool throws)
    {
        if (_isClosed) return;

        (Pause, _hasThrown) = (pause, throws);
        if (_stored.Operations.Count > 0 || pause.Result.StartsOver) Append(new HistoryEntry { ClosedAttempt = Run.Number });
        Close();
        _ = WriteAsync();
        if (!throws) _left.TrySetResult();
    }

    private void Close()
    {
        _isClosed = true;
        if (_isWatching) _ = _closing.CancelAsync();
    }

    /// <summary>Ends the operations of code that goes on after its attempt, so that no thread stays blocked. Running steps end by themselves.</summary>
    private void Abort()
    {
        if (_open.Count == 0) return;

        var waiting = _open.Where(operation => operation is not StepOperation { IsRunning: true }).ToList();
        ThreadPool.UnsafeQueueUserWorkItem(_ => waiting.ForEach(operation => operation.Done.TrySetCanceled(CancellationToken)), null);
        _open.Clear();
    }

    /// <summary>Answers an operation that the code begins after the attempt has ended.</summary>
    /// <param name="never">The task for code that is left where it is.</param>
    private Task<object?> Refuse(CodeScope scope, Task<object?> never)
    {
        scope.OpenCount++;
        if (Pause is null) return Task.FromException<object?>(new OperationCanceledException("The attempt has ended.", CancellationToken));
        if (_hasThrown && ++_throws <= MaxThrows) return Task.FromException<object?>(new TaskSleepsException());

        if (_hasThrown)
        {
            Warn(CodeWarnings.SleepSwallowed(Run.Task.Capability));
            _left.TrySetResult();
        }

        Kick();
        return never;
    }

    /// <summary>Handles the outcome of a step that was still running when the attempt ended.</summary>
    private async Task ArriveLateAsync(Operation operation, Outcome outcome)
    {
        if (operation is not StepOperation step) return;

        // The sleep of a wait inside the step passes through it. If the step has caught that, its result is made up.
        if (_hasThrown)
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

    private void LeaveWhenStepsHaveEnded()
    {
        if (_waitsForSteps && !_open.Any(operation => operation is StepOperation { Begun.Kind: OperationKind.Step, IsRunning: true, IsWorking: true }))
            _left.TrySetResult();
    }

    /// <summary>Begins to watch for the end of the attempt and of the node. Most tasks have no operations, and save this.</summary>
    private void Watch()
    {
        if (_isWatching || _isClosed) return;

        _isWatching = true;
        _cancellation = CancellationToken.UnsafeRegister((_, token) => Break(new OperationCanceledException(token)), null);
        _leaving = Services.Leaving.UnsafeRegister(_ => InBackground(HandOverAsync), null);
    }

    /// <summary>A node that stops does not wait for a person or a sleeping sub-task. The task waits for them on another node.</summary>
    private async Task HandOverAsync()
    {
        for (; !_isClosed; await Task.Delay(Times.PollInterval, Clock, CancellationToken))
        {
            if (!OnlyWaits() || await Services.FindAsync(TaskId, CancellationToken) is not ({ PausedSince: > 0 } or { AsksPersonSince: > 0 })) continue;

            lock (_lock)
                if (OnlyWaits()) Close(Postpone("Its node is stopping. The task continues on another node."), throws: false);
        }

        bool OnlyWaits()
        {
            lock (_lock)
                return _threads.IsEmpty && _ended.Count == 0 && _taking is null && !HasWork
                    && !_open.Any(operation => operation is StepOperation { IsWorking: true });
        }
    }

    private void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
            _waitsForSteps = false;
            _timer?.Dispose();
            _cancellation.Unregister();
            _leaving.Unregister();
            StopListening();
        }
    }
}
