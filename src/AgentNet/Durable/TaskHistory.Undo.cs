using AgentNet.Durable.Operations;
using AgentNet.Durable.Scheduling;
using AgentNet.Durable.Undo;
using AgentNet.Durable.Warnings;
using AgentNet.Messages;

namespace AgentNet.Durable;

/// <summary>
/// What undos need. An attempt either does work and has an <see cref="UndoRecorder"/>, or undoes it with two histories: one replays the method for the
/// <see cref="Finder"/>, and one is that of the <see cref="Undoer"/>. See docs/durable/sagas.md.
/// </summary>
internal sealed partial class TaskHistory
{
    private Func<Task>? _cancelAttempt;

    /// <summary>Null until the task has named an undo.</summary>
    public UndoRecorder? Undos { get; private set; }

    public UndoFinder? Finder { get; init; }

    public UndoRunner? Undoer { get; init; }

    /// <summary>The name of the agents that run this code.</summary>
    public string Pool { get; private set; } = "";

    /// <summary>The history for the code on this thread. An undo uses the context of the replay that has found it.</summary>
    public TaskHistory ForCurrentCode => Finder?.Undos is { } undos && CodeScope.Current?.History == undos ? undos : this;

    /// <inheritdoc cref="UndoLog.WasUndone"/>
    public bool WasUndone(string taskId)
    {
        lock (Lock) return _stored.UndoLog.WasUndone(taskId);
    }

    /// <summary>Prepares an attempt that does work. It can be stopped from the beginning if an earlier one has named an undo.</summary>
    public void AllowUndos(string pool, Func<Task> cancelAttempt)
    {
        Pool = pool;
        _cancelAttempt = cancelAttempt;

        // A later attempt has begun to undo the task.
        if (_stored.UndoEntries is not null) Abandon();
        else if (Run.Undo is { Pool: not "" }) Undos = new UndoRecorder(this, _stored.UndoLog);
    }

    /// <summary>Makes the attempt stoppable, since a sub-task has left undos to it.</summary>
    public void ExpectUndos()
    {
        lock (Lock)
            if (End.IsRunning && Finder is null) Undos ??= new UndoRecorder(this, _stored.UndoLog);
    }

    /// <summary>Whether an operator has accepted this with --reuse. Otherwise it is noted as what the next --reuse accepts.</summary>
    public bool IsAccepted(CodeWarning warning)
    {
        lock (Lock)
        {
            if (Observer?.IgnoresHolds == true || _stored.FindDecision(warning.Code, warning.Subject) is not null) return true;

            Recorder.Append(new HistoryEntry { Held = $"{warning.Code} {warning.Subject}" });
            return false;
        }
    }

    /// <summary>Cancels the <see cref="CancellationToken"/>.</summary>
    public void CancelAttempt() => Pump.RunInBackground(_cancelAttempt!);

    /// <summary>Does not return in a replay that only looks for undos.</summary>
    public Task HaltIfFindingUndosAsync() => Finder is null ? Task.CompletedTask : new TaskCompletionSource().Task;

    /// <summary>Returns the step around this code that a replay skips once it has ended, so that no undo inside it could be found. Null if none.</summary>
    public StepOperation? FindStepWithoutUndos()
    {
        var step = CurrentScope.Step;
        while (step is { MayRunAgain: true }) step = step.Scope.Step;
        return step;
    }

    private void CheckUndo(Operation operation)
    {
        if (operation.Undo is null) return;

        if (FindStepWithoutUndos() is { } step)
        {
            throw new PermanentTaskException(
                "invalid-request",
                $"'{operation.Begun.Name}' names an undo inside the step '{step.Begun.Name}', and has not run. Give the undo to the outer step, "
                + "or move the work into a sub-task. For the function of a model, use WithUndo.");
        }

        if (Finder is null) Undos ??= new UndoRecorder(this, _stored.UndoLog);
    }

    private ValueTask<bool> MayGoOnAsync(Operation operation) =>
        DryRun is { } dry ? new(dry.Meet(operation))
        : Undos is { } undos ? new(undos.BeginAsync(operation))
        : new(Finder?.Meet(operation) ?? true);
}
