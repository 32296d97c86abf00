using AgentNet.Durable.Recording;
using AgentNet.Durable.Replay;
using AgentNet.Messages;

namespace AgentNet.Durable;

/// <summary>Values that have no place in the order: times and ids, and what is stored under a name.</summary>
internal sealed partial class TaskHistory
{
    /// <summary>Returns the value that an earlier attempt got at this point. A new one is stored before anything begins that can depend on it.</summary>
    /// <param name="approval">Is stored with a new value.</param>
    public string GetValue(string name, string fresh, StoredApproval? approval = null)
    {
        var scope = CurrentScope;
        lock (Lock) return scope.Tries is { } tries ? tries.GetValue(name, FindOrRecord) : FindOrRecord();

        string FindOrRecord()
        {
            var begun = new OperationBegun { Kind = OperationKind.Value, Name = name, Parent = scope.StepNumber, Value = fresh, IsUnordered = true };
            begun.Approval = approval;
            if ((Undoer?.TakeValue(name, scope.Step) ?? Replay.TakeValue(begun)) is { } known) return known;

            if (!End.Admits(scope) || scope.IsWithdrawn) return fresh;

            Replay.NoteNewValue(Recorder.Record(begun, scope));
            Recorder.MarkAllDecisive();
            return fresh;
        }
    }

    /// <summary>Whether <see cref="GetValue"/> would return the value of an earlier attempt.</summary>
    public bool HasValueHere(string name)
    {
        lock (Lock) return Replay.FindUnmatched(new OperationKey(OperationKind.Value, name, "", CurrentScope.StepNumber)).Any();
    }

    /// <summary>Returns the value that has the approval of a function call, or null.</summary>
    public OperationBegun? FindApproval(string step)
    {
        lock (Lock) return _stored.Operations.FindLast(record => record.Begun.Approval?.Step == step && !record.IsDropped)?.Begun;
    }

    /// <summary>Returns a name for the step on this thread that is the same in each of its runs, until its work is undone or dropped.</summary>
    public string NameCurrentWork()
    {
        if (CurrentStep is not { Record: { } record } step) return NameOf("");
        if (Undoer?.FindInterrupted(step) is { } interrupted) return Undoer.Finder.History.NameWork(interrupted);

        // Each retry of the task has undos of its own.
        return Undoer is null ? NameWork(record) : $"{Run.Task.RetryOf.Count} {NameOf(record.Begun.Slot)}";
    }

    /// <inheritdoc cref="StoredHistory.NameOf"/>
    public string NameOf(string slot) => _stored.NameOf(slot);

    public bool HasValue(string slot)
    {
        lock (Lock) return _stored.Values.ContainsKey(NameOf(slot));
    }

    /// <summary>Returns the content of a slot, or null if it is empty.</summary>
    public async ValueTask<byte[]?> FindValueAsync(string slot)
    {
        lock (Lock)
            if (!_stored.Values.TryGetValue(NameOf(slot), out var content) || content is not null) return content;

        // A large value of this attempt may still be on its way.
        await WriteAsync();
        return await Services.Payloads.FindAsync(TaskId, NameOf(slot), CancellationToken);
    }

    /// <summary>Returns the content of a slot to code that keeps track of its own progress.</summary>
    public ValueTask<byte[]?> LookUpAsync(string slot)
    {
        lock (Lock)
            if (HasValue(slot)) Replay.LeftOut.NoteLookup(slot);
        return FindValueAsync(slot);
    }

    public async ValueTask<byte[]> ReadValueAsync(string slot) =>
        await FindValueAsync(slot) ?? throw new PermanentTaskException("payload-missing", $"'{slot}' of task '{TaskId}' is no longer in the store.");

    /// <summary>Stores a value under the name of a step. Returns what is stored under it, which may be an earlier value.</summary>
    public async Task<byte[]> SaveValueAsync(string step, byte[] content)
    {
        var slot = Slots.OfStep(step);
        bool isNew, isLate;
        lock (Lock)
        {
            // The code may have caught the exception that ended its sleep, and made up a result.
            if (End.IsUnwinding) throw new TaskSleepsException();

            (isNew, isLate) = (!HasValue(slot), !End.StoresOutcomes);
            if (isNew && !isLate) RecordValue(step, content);
        }

        if (isLate) return await Services.Payloads.AddAsync(TaskId, NameOf(slot), content, CancellationToken);
        if (!await WriteAsync()) throw new OperationCanceledException(CancellationToken);
        return isNew ? content : await ReadValueAsync(slot);
    }

    private void RecordValue(string step, byte[] content)
    {
        var slot = Slots.OfStep(step);
        var begun = new OperationBegun { Kind = OperationKind.Saved, Name = step, Slot = slot, Parent = CurrentScope.StepNumber, IsUnordered = true };
        Recorder.Record(begun, CurrentScope, Recorder.KeepValue(slot, content, mustBeNew: true));
    }

    private string NameWork(RecordedOperation step)
    {
        lock (Lock)
        {
            var dropped = _stored.Operations.Take(step.Number).Count(earlier => earlier.IsDropped && earlier.Begun.Slot == step.Begun.Slot);
            var redone = _stored.Entries.Count(entry => entry.Undo?.Redo?.Operation == step.Number);
            return $"{NameOf(step.Begun.Slot)} {dropped} {redone}";
        }
    }
}
