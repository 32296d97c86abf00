using AgentNet.History.Operations;
using AgentNet.Messages;

namespace AgentNet.History;

/// <summary>Hands outcomes to the code, one at a time: first those of earlier attempts in their order, then new ones as they arrive.</summary>
internal sealed partial class TaskHistory
{
    private readonly Queue<Operation> _ended = [];
    private readonly PriorityQueue<Operation, int> _outOfOrder = new();
    private ITimer? _timer;
    private long? _timerDueAt;
    private long? _writeAt;
    private long _lastEventAt;
    private long _lastBeginAt;
    private int _deliveries;
    private int _endCount;

    private bool HasPendingWork => _replay.Count + _parked.Count + _outOfOrder.Count + _ended.Count + _waits.Count > 0 || _hasQuestions || _isClosed;

    /// <summary>Called when a thread leaves the code of the task.</summary>
    public void LeaveCode()
    {
        if (!CodeThreads.MustReportLeaving) return;

        lock (_lock)
            if (_threads.Leave(endsDelivery: false) && HasPendingWork) Kick();
    }

    private async ValueTask ArriveAsync(Operation operation, Outcome outcome, bool isRecalled)
    {
        bool isLate, isAccepted;
        lock (_lock)
        {
            if (operation is CallOperation call) EndLooking(call, isNew: false);

            // A task that is held still stores the steps that were running.
            isLate = _isClosed && !(operation is StepOperation && _waitsForSteps && !_hasThrown);
            isAccepted = !isLate && !operation.Scope.IsWithdrawn;
            if (isAccepted)
            {
                Accept(operation, outcome, isRecalled);
                Interlocked.Increment(ref _jobs);
            }
        }

        if (isLate) await ArriveLateAsync(operation, outcome);
        else if (isAccepted) Pump();
    }

    private void Accept(Operation operation, Outcome outcome, bool isRecalled)
    {
        if (outcome.IsMismatch)
        {
            operation.Outcome = outcome;
            Hold(outcome.Warning!);
            return;
        }

        if (isRecalled)
        {
            operation.Outcome = outcome;
        }
        else if (outcome.FoundAt is { } time && !operation.IsAdded)
        {
            (operation.Outcome, operation.ReadyAt) = (outcome with { FoundAt = null }, Math.Min(time, Now));
            _waits.Add(operation);
        }
        else if (_taking is not null && _taking != operation)
        {
            _heldBack.Add((operation, outcome));
        }
        else
        {
            Finish(operation, outcome);
        }

        if (outcome.Warning is { } warning) Warn(warning);
    }

    /// <summary>Records a new outcome, and queues it for the code.</summary>
    private void Finish(Operation operation, Outcome outcome)
    {
        var record = operation.Record!;
        outcome.End.Operation = record.Number;
        if (operation is StepOperation step) DescribeFailure(step, outcome);
        operation.Outcome = outcome;
        record.End = outcome.End;
        if (operation is WaitOperation || operation.ReadyAt != long.MaxValue) _waits.Remove(operation);

        var slot = record.Begun.Slot;
        NamedValue? value = outcome.SlotContent is { } content && !HasValue(slot) ? KeepValue(slot, content, mustBeNew: true) : null;
        operation.EndEntry = Append(new HistoryEntry { Ended = outcome.End }, value);
        operation.NeedsEntries = value is null ? 0 : operation.EndEntry;
        if (value is not null) _ = WriteAsync();

        if (operation.IsAdded) _outOfOrder.Enqueue(operation, ++_endCount);
        else _ended.Enqueue(operation);
    }

    private void Kick()
    {
        Interlocked.Increment(ref _jobs);
        ThreadPool.UnsafeQueueUserWorkItem(static history => history.Pump(), this, preferLocal: false);
    }

    /// <summary>Delivers outcomes until there is none that the code may have now. The caller has counted this among the jobs.</summary>
    private void Pump()
    {
        for (var operation = TakeNext(endsDelivery: false); operation is not null; operation = TakeNext(endsDelivery: true))
        {
            if (operation.Outcome!.Error is { } error) operation.Done.TrySetException(error);
            else operation.Done.TrySetResult(operation.Outcome.Value);
        }
    }

    private Operation? TakeNext(bool endsDelivery)
    {
        lock (_lock)
        {
            if (endsDelivery) _threads.Leave(endsDelivery);
            else Interlocked.Decrement(ref _jobs);
            try
            {
                if (_isClosed) LeaveWhenStepsHaveEnded();
                if (_isClosed || _threads.HasCurrent) return null;

                WriteWhenDue();
                if (FindNext() is not { } operation) return null;

                if (!_isClosed) NoteDelivery(operation);
                _threads.Enter(operation);
                return operation;
            }
            catch (Exception error)
            {
                // This runs on a timer, where an exception would end the process.
                Break(error);
                return null;
            }
        }
    }

    private Operation? FindNext()
    {
        if (!HasPendingWork) return null;
        if (_enteringThreads > 0 || _threads.IsAnyRunning())
        {
            WakeIn(CodeThreads.CheckInterval);
            return null;
        }

        while (!_isClosed)
        {
            if (!IsReplaying() && _parked.Count > 0 && StartParked()) continue;

            if (_outOfOrder.TryPeek(out var next, out _))
            {
                if (!IsReady(next)) return null;
                _outOfOrder.Dequeue();
            }
            else if (_replay.TryPeek(out var mark))
            {
                if (mark.End is null && !TryDepart(mark.Operation)) return null;
                if (mark.End is null) continue;

                next = mark.Operation.Live;
                if (next is not null && !IsReady(next)) return null;
                _replay.Dequeue();
                mark.Operation.IsEndQueued = false;
            }
            else if (_ended.TryPeek(out next))
            {
                if (!IsReady(next)) return null;
                _ended.Dequeue();
            }
            else
            {
                return EndWaitOrSleep();
            }

            if (next is { Scope.IsWithdrawn: false }) return next;
        }

        return null;
    }

    private bool IsReady(Operation operation) => operation.Scope.IsWithdrawn || (operation.Outcome is not null && operation.NeedsEntries <= _writer.Written);

    private void NoteDelivery(Operation operation)
    {
        _open.Remove(operation);
        operation.Scope.OpenCount--;
        _seen.Add(-operation.Record!.Number);
        _lastEventAt = Stopwatch.GetTimestamp();
        _deliveries++;
        if (operation.Outcome!.Error is not null) _failures.Add((operation, _lastEventAt));
        NoteLosers(operation);

        // The result of a lone sub-task can be read again, and decides no race.
        _deliveredEntries = Math.Max(_deliveredEntries, operation.EndEntry);
        if (_open.Count > operation.Scope.Depth || !operation.IsRepeatable) _decisiveEntries = Math.Max(_decisiveEntries, _deliveredEntries);

        // The code may block or compute on this thread.
        if (HasPendingWork) WakeIn(CodeThreads.CheckInterval);
    }

    private void WriteWhenDue()
    {
        if (_writeAt is not { } since) return;

        if (Times.WriteDelay - Stopwatch.GetElapsedTime(since) is { Ticks: > 0 } left)
        {
            WakeIn(left);
            return;
        }

        _writeAt = null;
        _ = WriteAsync();
    }

    /// <summary>Looks again after this time, unless it does so earlier anyway.</summary>
    private void WakeIn(TimeSpan time)
    {
        if (_isDisposed) return;

        time = TimeSpan.FromMilliseconds(Math.Clamp(Math.Ceiling(time.TotalMilliseconds), 1, Times.LongestWaitInPlace.TotalMilliseconds));
        var dueAt = Stopwatch.GetTimestamp() + (long)(time.TotalSeconds * Stopwatch.TimestampFrequency);
        if (_timerDueAt <= dueAt) return;

        _timerDueAt = dueAt;
        if (_timer is null) _timer = Stopwatch.CreateTimer(static history => ((TaskHistory)history!).Wake(), this, time, Timeout.InfiniteTimeSpan);
        else _timer.Change(time, Timeout.InfiniteTimeSpan);
    }

    private void Wake()
    {
        lock (_lock) _timerDueAt = null;
        Kick();
    }
}
