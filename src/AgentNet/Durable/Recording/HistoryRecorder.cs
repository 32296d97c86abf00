using System.Diagnostics;
using AgentNet.Agents;
using AgentNet.Durable.Operations;
using AgentNet.Durable.Replay;
using AgentNet.Durable.Scheduling;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Storage;

namespace AgentNet.Durable.Recording;

/// <summary>Adds the entries of an attempt, and knows which must be stored before an effect begins. Used under the lock of its history.</summary>
internal sealed class HistoryRecorder(TaskHistory history, StoredHistory stored)
{
    private readonly HistoryWriter _writer =
        new(history.Services.Store, history.TaskId, stored.NextRow, history.Services.DefaultsOf(stored), history.CancellationToken);

    private readonly Dictionary<string, int> _slotCounts = [];
    private readonly HashSet<string> _slots =
        [.. stored.Operations.Where(record => record.Begun.Kind is not (OperationKind.Saved or OperationKind.Value)).Select(record => record.Begun.Slot)];

    private bool _endsWithFailure = stored.FindLastFailures().Any();
    private int _deliveredEntries;
    private long? _unwrittenSince;

    /// <summary>The entries up to this number decide what the code does next, and could come out differently in another attempt.</summary>
    public int DecisiveEntries { get; private set; }

    /// <summary>The number of operations of all attempts.</summary>
    public int OperationCount => stored.Operations.Count;

    /// <summary>Whether the store has any entry of the task.</summary>
    public bool HasRows => stored.NextRow > 0 || _writer.Written > 0;

    public bool HasWritten(int entries) => entries <= _writer.Written;

    /// <inheritdoc cref="HistoryWriter.WriteAsync"/>
    public Task<bool> WriteAsync() => _writer.WriteAsync();

    /// <inheritdoc cref="HistoryWriter.Join"/>
    public Task Join(NamedValue value) => _writer.Join(value);

    /// <inheritdoc cref="HistoryWriter.Stop"/>
    public void Stop() => _writer.Stop();

    /// <inheritdoc cref="HistoryWriter.Discards"/>
    public void Discard() => _writer.Discards = true;

    public bool IsSlotUsed(string slot) => _slots.Contains(slot);

    public bool TryUseSlot(string slot) => _slots.Add(slot);

    /// <summary>Makes the next effect wait until all entries so far are stored.</summary>
    public void MarkAllDecisive() => DecisiveEntries = _writer.Count;

    /// <summary>Gives a new operation its slot, and records it.</summary>
    public RecordedOperation RecordBeginning(Operation operation)
    {
        var begun = operation.Begun;
        begun.Slot = UseSlot(operation);

        // With another operation open, the code may have seen a race.
        if (history.Open.Count > operation.Scope.Depth + 1) MarkDeliveredDecisive();
        var record = Record(begun, operation.Scope, operation is WaitOperation wait ? ShareEnd(wait) : null, operation.Input);

        // The retry of a task tries a failure again unless an entry follows it. After a fallback, that would do the work in both ways.
        if (_endsWithFailure) MarkAllDecisive();
        _endsWithFailure = false;

        // A task that must never repeat a call has to know each one, also after a crash. So has a race, to cancel the calls of its losers.
        if (begun.Kind == OperationKind.Call && (history.HoldsFor(operation) || operation.Scope.IsInRace)) MarkAllDecisive();

        // The response of a keyed agent depends on the defaults, which the first row records.
        if (operation is CallOperation { HasFollower: true } && !HasRows) MarkAllDecisive();

        // An updated agent finishes only the calls that have begun. Its model would make any other one again, with a new idempotency key.
        if (operation is StepOperation { IsStoredFirst: true }) MarkAllDecisive();

        // The undos of a sub-task are found through its call.
        if (operation is CallOperation { SharesUndos: true }) MarkAllDecisive();

        // A later attempt withdraws a question that it no longer asks.
        if (begun is { Kind: OperationKind.Call, Name: Question.Capability }) MarkAllDecisive();

        // Functions of models may run at the same time, and only the entries tell whose sub-task is whose.
        if (begun.Kind == OperationKind.Call && FunctionStepNames.FindCall(operation.Scope.Step?.Record) is not null) MarkAllDecisive();
        if (begun.Kind == OperationKind.Delay) _ = history.WriteAsync();
        return record;
    }

    /// <summary>Records a new outcome. One that fills a slot is written at once, and the code gets it only afterwards.</summary>
    public void RecordEnd(Operation operation, Outcome outcome)
    {
        var record = operation.Record!;
        Debug.Assert(record.End is null, "An operation ends once.");
        outcome.End.Operation = record.Number;
        record.End = outcome.End;
        _endsWithFailure |= outcome.End.Failure is not null;

        var slot = record.Begun.Slot;
        if (operation is SignalWait && outcome.Error is null) _writer.Check.Values.Enqueue(stored.NameOf(slot));
        NamedValue? value = outcome.SlotContent is { } content && !history.HasValue(slot) ? KeepValue(slot, content, mustBeNew: true) : null;
        operation.EndEntry = Append(new HistoryEntry { Ended = outcome.End }, value);
        operation.NeedsEntries = value is null ? 0 : operation.EndEntry;
        if (value is not null) _ = history.WriteAsync();
    }

    /// <summary>Adds the beginning of an operation or a value to the history.</summary>
    public RecordedOperation Record(OperationBegun begun, CodeScope scope, NamedValue? value = null, byte[]? input = null)
    {
        var record = new RecordedOperation(stored.Operations.Count + 1, begun, scope.Step?.Record);
        stored.Operations.Add(record);
        Append(new HistoryEntry { Begun = begun }, value, input);
        return record;
    }

    /// <summary>Adds an entry, which is written within the <see cref="HistoryTimes.WriteDelay"/>. Returns the number of entries.</summary>
    public int Append(HistoryEntry entry, NamedValue? value = null, byte[]? input = null, IReadOnlyList<NamedValue>? shared = null)
    {
        Debug.Assert(history.Lock.IsHeldByCurrentThread);
        if (_unwrittenSince is null)
        {
            _unwrittenSince = history.Services.Stopwatch.GetTimestamp();
            history.Pump.WakeIn(history.Services.Times.WriteDelay);
        }

        return _writer.Add(entry, value, input, shared);
    }

    public void NoteDelivery(Operation operation)
    {
        _deliveredEntries = Math.Max(_deliveredEntries, operation.EndEntry);

        // The result of a lone sub-task can be read again, and decides no race.
        if (history.Open.Count > operation.Scope.Depth || !operation.IsRepeatable) MarkDeliveredDecisive();
    }

    public void WriteWhenDue()
    {
        if (_unwrittenSince is not { } since) return;

        if (history.Services.Times.WriteDelay - history.Services.Stopwatch.GetElapsedTime(since) is { Ticks: > 0 } left)
        {
            history.Pump.WakeIn(left);
            return;
        }

        _unwrittenSince = null;
        _ = history.WriteAsync();
    }

    public NamedValue KeepValue(string slot, byte[] content, bool mustBeNew)
    {
        stored.Values[stored.NameOf(slot)] = content.Length <= PayloadStore.MaxInlineSize ? content : null;
        return new NamedValue(stored.NameOf(slot), content, mustBeNew);
    }

    private void MarkDeliveredDecisive() => DecisiveEntries = Math.Max(DecisiveEntries, _deliveredEntries);

    private string UseSlot(Operation operation)
    {
        var first = operation.SlotOf(1);
        if (_slots.Add(first) || operation.HasFixedSlot) return first;

        var count = _slotCounts.GetValueOrDefault(first, 1);
        while (!_slots.Add(operation.SlotOf(++count))) continue;
        _slotCounts[first] = count;
        return operation.SlotOf(count);
    }

    /// <summary>Takes the end of a new wait from a version without a history, or stores it for such a version.</summary>
    private NamedValue? ShareEnd(WaitOperation wait)
    {
        var slot = wait.UntilSlotOf(wait.Begun.Slot);
        var end = DateTimeOffset.FromUnixTimeMilliseconds(wait.Begun.Until);
        if (stored.Values.GetValueOrDefault(stored.NameOf(slot)) is not { } known)
            return KeepValue(slot, JsonSerializer.SerializeToUtf8Bytes(end, AgentJson.Options), mustBeNew: false);

        wait.Begun.Until = JsonSerializer.Deserialize<DateTimeOffset>(known, AgentJson.Options).ToUnixTimeMilliseconds();
        return null;
    }
}
