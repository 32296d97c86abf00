using System.Diagnostics;
using AgentNet.Durable.Operations;
using AgentNet.Durable.Recording;
using AgentNet.Durable.Values;
using AgentNet.Messages;
using AgentNet.People;

namespace AgentNet.Durable.Scheduling;

/// <summary>
/// Decides which outcome the code gets next: first those of earlier attempts in their order, then new ones as they arrive. Used under the lock of its history.
/// </summary>
/// <param name="endCount">The number of outcomes that earlier attempts have stored.</param>
internal sealed class OutcomeQueue(TaskHistory history, int endCount)
{
    private readonly Queue<Operation> _ended = [];
    private readonly PriorityQueue<Operation, int> _outOfOrder = new();
    private int _endCount = endCount;

    /// <summary>The number of outcomes that the code has received.</summary>
    public int Deliveries { get; private set; }

    /// <summary>The <see cref="Deliveries"/> after the last delay, signal or answer of a person.</summary>
    public int DeliveriesUntilLastWait { get; private set; }

    public bool HasPendingWork => _outOfOrder.Count + _ended.Count > 0;

    /// <summary>Whether a new outcome waits for its turn.</summary>
    public bool HasNewOutcome => _ended.Count > 0;

    public void Accept(Operation operation, Outcome outcome, bool isRecalled)
    {
        if (outcome.IsMismatch)
        {
            operation.Outcome = outcome;
            history.Warnings.Hold(outcome.Warning!);
            return;
        }

        if (isRecalled)
        {
            operation.Outcome = outcome;
        }
        else if (outcome.FoundAt is { } time && !operation.IsAdded)
        {
            operation.Outcome = outcome with { FoundAt = null };
            history.Waits.AddEnded(operation, time);
        }
        else if (!history.Waits.TryHoldBack(operation, outcome))
        {
            Finish(operation, outcome);
        }

        if (outcome.Warning is { } warning) history.Warn(warning);
    }

    /// <summary>Records a new outcome, and queues it for the code.</summary>
    public void Finish(Operation operation, Outcome outcome)
    {
        Debug.Assert(history.Lock.IsHeldByCurrentThread);
        if (operation is StepOperation step) DescribeFailure(step, outcome);

        // A replay leaves out the code inside a step, so the outcome carries what that has read. A call has the mark of its sub-task.
        if (operation is not CallOperation) outcome.End.Untrusted = history.Untrusted.All;
        operation.Outcome = outcome;
        history.Waits.Remove(operation);
        history.Recorder.RecordEnd(operation, outcome);

        if (operation.IsAdded) _outOfOrder.Enqueue(operation, ++_endCount);
        else _ended.Enqueue(operation);
    }

    /// <summary>Queues a stored outcome that the replay will not reach.</summary>
    /// <param name="position">Its position among all outcomes.</param>
    public void AddOutOfOrder(Operation operation, int position) => _outOfOrder.Enqueue(operation, position);

    /// <summary>Whether an outcome is no longer needed, or is stored and the code can get it.</summary>
    public bool IsReady(Operation operation)
    {
        if (operation.Scope.IsWithdrawn) return true;
        if (operation.Outcome is null || !history.Recorder.HasWritten(operation.NeedsEntries)) return false;
        if (history.Activity.Threads.Admits(operation)) return true;

        history.Pump.WakeIn(CodeThreads.CheckInterval);
        return false;
    }

    /// <summary>Returns the operation whose outcome the code gets now, or null.</summary>
    public Operation? TakeNext()
    {
        Debug.Assert(history.Lock.IsHeldByCurrentThread);
        var next = history.End.IsDraining ? history.Steps.FindEnded() : FindNext();
        Debug.Assert(next is null or { Outcome: not null }, "The code gets only outcomes that are known.");
        if (next is not null && history.End.DeliversOutcomes) NoteDelivery(next);
        return next;
    }

    private Operation? FindNext()
    {
        while (history.End.IsRunning)
        {
            if (history.Replay.TryStartParked()) continue;
            if (history.DryRun is { IsAtEnd: true }) return null;

            if (_outOfOrder.TryPeek(out var next, out _))
            {
                if (!IsReady(next)) return null;
                _outOfOrder.Dequeue();
            }
            else if (history.Replay.HasMarks)
            {
                if (!history.Replay.TryAdvance(out next)) return null;
            }
            else if (_ended.TryPeek(out next))
            {
                if (!IsReady(next)) return null;
                _ended.Dequeue();
            }
            else
            {
                return history.Waits.EndWaitOrSleep();
            }

            if (next is { Scope.IsWithdrawn: false }) return next;
        }

        return null;
    }

    private void NoteDelivery(Operation operation)
    {
        history.RemoveOpen(operation);
        operation.Scope.OpenCount--;
        Deliveries++;
        if (operation is WaitOperation or { Begun.Name: Question.Capability }) DeliveriesUntilLastWait = Deliveries;
        history.Replay.NotePassed(new Mark(operation.Record!, operation.Outcome!.End));
        history.Activity.NoteEvent();
        history.Untrusted.See((operation.Record!.End ?? operation.Outcome.End).Untrusted);
        if (operation.Outcome.Error is not null) history.Failures.Add(operation);
        history.Waits.NoteLosers(operation);
        history.DeadQuestions.NoteDelivery();
        history.Recorder.NoteDelivery(operation);

        // The code may block or compute on this thread.
        if (history.Pump.HasPendingWork) history.Pump.WakeIn(CodeThreads.CheckInterval);
    }

    private void DescribeFailure(StepOperation step, Outcome outcome)
    {
        if ((outcome.Error ?? step.Reported) is not { } error) return;

        outcome.End.HasThrown = outcome.Error is null;
        outcome.End.IsFinal = step.Branches is [{ Tries.HasGivenUp: true }];
        if (history.Options.Tasks.RecordSteps) outcome.End.Stack = StackText.Of(error);
    }
}
