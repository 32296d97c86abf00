using System.Diagnostics;
using AgentNet.Durable.Matching;
using AgentNet.Durable.Operations;
using AgentNet.Durable.Recording;
using AgentNet.Durable.Values;
using AgentNet.Durable.Warnings;
using AgentNet.Messages;

namespace AgentNet.Durable.Replay;

/// <summary>Recognizes the operations of earlier attempts, and goes on when the code departs from them. Used under the lock of its history.</summary>
/// <param name="version">Changes with the code of the task.</param>
internal sealed class ReplayCursor(TaskHistory history, StoredHistory stored, uint version)
{
    // Bounds the cost of comparing the calls of a large fan-out.
    private const int MaxComparedTwins = 100;

    // The difference between two computations of the same time, as in DelayAsync(end - DateTimeOffset.UtcNow).
    private static readonly TimeSpan SameTime = TimeSpan.FromSeconds(1);

    private readonly Queue<Mark> _replay = [];
    private readonly Dictionary<OperationKey, Queue<RecordedOperation>> _known = [];

    // The calls and delays that the replay expects, by their names. Another input or length may stand for one that is left over.
    private readonly Dictionary<(OperationKind Kind, string Name), Queue<RecordedOperation>> _expected = [];
    private readonly HashSet<RecordedOperation> _excused = [];

    // Unknown operations wait for the end of the replay, since a known one may still come first.
    private readonly List<Operation> _parked = [];
    private readonly List<int> _seen = [];
    private RecordedOperation? _firstReopened;
    private UnnamedIds? _ids;
    private Operation? _firstAdded;
    private int _departures;
    private uint? _build;

    /// <summary>The build of the program. Tests change it to stand for an update.</summary>
    public uint Build { get => _build ??= history.Services.Build; set => _build = value; }

    /// <summary>Whether the code has not kept to the stored order.</summary>
    public bool HasDeparted { get; private set; }

    public LeftOutWork LeftOut { get => field ??= new LeftOutWork(history, stored); private set; }

    /// <summary>Whether beginnings or outcomes of earlier attempts are still to come.</summary>
    public bool HasMarks => _replay.Count > 0;

    /// <summary>Whether the code has still to begin operations of earlier attempts, or to depart from them.</summary>
    public bool HasBeginnings => _replay.Any(mark => mark is { End: null, Operation: { Live: null, IsWithdrawn: false, IsDropped: false } });

    public bool HasParked => _parked.Count > 0;

    public bool HasPendingWork => _replay.Count + _parked.Count > 0;

    private HistoryTimes Times => history.Services.Times;

    private EqualUses EqualUses => field ??= new EqualUses(history, stored);

    public void Load()
    {
        if (stored.Operations.Count == 0) return;

        LeftOut = new LeftOutWork(history, stored);
        _ids = new UnnamedIds(history, stored);
        foreach (var record in stored.Operations)
            if (record is { IsDropped: false, IsInEndedStep: false }) Enqueue(_known, OperationKey.Of(record.Begun), record);

        foreach (var mark in stored.Order)
        {
            var record = mark.Operation;
            _replay.Enqueue(mark);
            if (mark.End is not null) record.IsEndQueued = true;
            else if (record.Begun.Kind is OperationKind.Call or OperationKind.Delay) Enqueue(_expected, (record.Begun.Kind, record.Begun.Name), record);
        }

        _firstReopened = stored.Operations.Where(record => record is { End: null, FailedAfter: not null, IsDropped: false })
            .MinBy(record => record.FailedAfter);
    }

    /// <summary>Whether earlier attempts have begun operations outside of the order that this one has not met yet.</summary>
    public bool HasUnorderedWork() => stored.Operations.Exists(record =>
        record is { Live: null, IsInEndedStep: false, Begun: { IsUnordered: true, Kind: not (OperationKind.Saved or OperationKind.Value) } });

    /// <summary>Whether earlier attempts have begun calls, steps or waits that this one has not reached.</summary>
    public bool IsBehind() =>
        _known.Any(known => known.Key.Kind is not (OperationKind.Value or OperationKind.Saved) && known.Value.Any(record => record.Live is null));

    /// <summary>Returns the operations of earlier attempts with this key that this one has not reached, oldest first.</summary>
    public IEnumerable<RecordedOperation> FindUnmatched(OperationKey key) => FindUnmatched(_known, key);

    /// <summary>Returns the values of a name that earlier attempts have stored outside of steps, oldest first.</summary>
    public IEnumerable<string> FindValues(string name) =>
        _known.GetValueOrDefault(new OperationKey(OperationKind.Value, name, "", 0))?.Select(record => record.Begun.Value) ?? [];

    /// <summary>Returns the value that an earlier attempt got at this point, or null.</summary>
    public string? TakeValue(OperationBegun begun)
    {
        begun.Build = Build;
        if (_known.GetValueOrDefault(OperationKey.Of(begun))?.TryDequeue(out var known) != true) return null;

        _ids?.NoteTaken(known!);
        EqualUses.Check(begun, known!);
        return known!.Begun.Value;
    }

    public void NoteNewValue(RecordedOperation value)
    {
        _ids?.NoteNew(value.Begun);
        EqualUses.Check(value.Begun, value);
    }

    /// <summary>Whether the code is known to have a reason for leaving out an operation.</summary>
    public bool IsExcused(RecordedOperation record) => _excused.Contains(record);

    /// <summary>Notes a beginning or an outcome that the code has passed in this attempt.</summary>
    public void NotePassed(Mark mark) => _seen.Add(mark.Number);

    /// <summary>Stores the order of this attempt if it differs from the stored one, so that the next replay need not depart again.</summary>
    public void RecordOrder()
    {
        if (!HasDeparted) return;

        // Work that is left out stays expected, since the code may replace it after the sleep.
        var order = new OperationOrder { Marks = { _seen } };
        if (LeftOut.Find() is { } missed) order.Marks.Add(missed.End is null ? [missed.Number] : [missed.Number, -missed.Number]);
        history.Recorder.Append(new HistoryEntry { Order = order });
    }

    /// <summary>Forgets the parked operations of branches that have lost their race.</summary>
    public void RemoveWithdrawn() => _parked.RemoveAll(operation => operation.Scope.IsWithdrawn && operation.Unparked!.TrySetResult());

    /// <summary>Starts the parked operations if the replay is over. Returns whether any has started.</summary>
    public bool TryStartParked() => !IsReplaying() && _parked.Count > 0 && StartParked();

    /// <summary>Moves past the next mark. Returns false if the replay has to wait.</summary>
    /// <param name="next">The operation whose outcome the code gets now, if any.</param>
    public bool TryAdvance(out Operation? next)
    {
        Debug.Assert(history.Lock.IsHeldByCurrentThread);
        var mark = _replay.Peek();
        next = mark.End is null ? null : mark.Operation.Live;
        if (mark.End is null) return TryDepart(mark.Operation);
        if (next is not null && !history.Outcomes.IsReady(next)) return false;

        _replay.Dequeue();
        mark.Operation.IsEndQueued = false;
        return true;
    }

    private static void Enqueue<TKey>(Dictionary<TKey, Queue<RecordedOperation>> queues, TKey key, RecordedOperation record)
        where TKey : notnull
    {
        if (!queues.TryGetValue(key, out var queue)) queues[key] = queue = [];
        queue.Enqueue(record);
    }

    /// <summary>Returns the records of a key that no operation of this attempt has matched yet, oldest first.</summary>
    private static IEnumerable<RecordedOperation> FindUnmatched<TKey>(Dictionary<TKey, Queue<RecordedOperation>> queues, TKey key)
        where TKey : notnull
    {
        if (!queues.TryGetValue(key, out var queue)) return [];

        while (queue.TryPeek(out var first) && first.Live is not null) queue.Dequeue();
        return queue.Where(record => record is { Live: null, IsWithdrawn: false, IsDropped: false });
    }

    /// <summary>Matches an operation that the code begins with a stored one, starts it as a new one, or parks it.</summary>
    public void Recognize(Operation operation)
    {
        Debug.Assert(history.Lock.IsHeldByCurrentThread);
        operation.Begun.Build = Build;
        EqualUses.NoteArrival(operation);
        if ((FindEqual(operation) ?? FindSameTime(operation)) is { } record) Match(operation, record);
        else if (operation.Begun.IsUnordered) history.Start(operation);
        else if (IsReplaying() || IsEqualParked(operation.Begun) || !TryStart(operation)) Park(operation);
    }

    /// <summary>Finds the oldest equal operation of earlier attempts. Each step keeps its own, but an update may move one to another step.</summary>
    private RecordedOperation? FindEqual(Operation operation)
    {
        var (known, step) = (FindUnmatched(_known, OperationKey.Of(operation.Begun)), operation.Scope.Step?.Record);
        if (known.FirstOrDefault(record => record.Parent == step) is { } own) return own;

        // Functions of models that run at the same time may ask equal questions, and each must get its own answer.
        if (operation.Begun.Kind == OperationKind.Call && FunctionStepNames.FindCall(step) is { } function)
            known = known.Where(other => (FunctionStepNames.FindCall(other.Parent) ?? function) == function);
        if (operation.HasFixedSlot || operation.Begun.HasKey || operation.Begun.IsUnordered) return known.FirstOrDefault();

        // Equal steps may have been swapped, and a call in one must not run again for that.
        return known.FirstOrDefault(record => record.Begun.Build != Build
            || (operation is not StepOperation && step is not null && record.Parent is { } other
                && OperationKey.Of(other.Begun) == OperationKey.Of(step.Begun)));
    }

    /// <summary>Only their order tells equal operations apart, so one that comes just after the replay must not overtake those that came during it.</summary>
    private bool IsEqualParked(OperationBegun begun) =>
        _parked.Count > 0 && _parked.Exists(other => other.Begun.Parent == begun.Parent && OperationKey.Of(other.Begun) == OperationKey.Of(begun));

    private void Park(Operation operation)
    {
        operation.Unparked = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _parked.Add(operation);
    }

    private void Match(Operation operation, RecordedOperation record)
    {
        if (record.CaughtFailure is not null) history.Warnings.Report(CodeWarnings.FailureRetried(record.Begun.Name));
        operation.IsAdded = record.Begun.IsUnordered;
        history.Attach(operation, record);
        _ids?.NoteMatched(record);
        EqualUses.Check(operation, isInserted: false);
        if (record.End is null || record.IsEndQueued) return;

        history.Outcomes.AddOutOfOrder(operation, record.EndPosition);
        HasDeparted |= !record.Begun.IsUnordered;
    }

    /// <summary>Finds the stored delay that ends at the same time as this one, whose length the code computes from the clock.</summary>
    private RecordedOperation? FindSameTime(Operation operation)
    {
        if (operation.Begun is not { Kind: OperationKind.Delay, Name: "" } delay || !IsReplaying()) return null;
        if (_replay.Peek() is not { End: null, Operation: { Begun: { Kind: OperationKind.Delay, Name: "" } next } record }) return null;

        // A new delay of another branch may end at nearly the same time. Only a clear case need not wait for that branch.
        return HasSameEnd(next, delay) && DelayOperation.LengthOf(next) - DelayOperation.LengthOf(delay) > 2 * SameTime ? record : null;
    }

    private bool IsReplaying()
    {
        while (_replay.TryPeek(out var next) && next is { Operation: { IsWithdrawn: true } or { IsDropped: true } } or { End: null, Operation.Live: not null })
            _replay.Dequeue();
        return _replay.Count > 0;
    }

    /// <summary>Starts an unknown operation, unless it stands for a known one that is left over. Returns false if it has to wait longer.</summary>
    private bool TryStart(Operation operation)
    {
        if (HasDeparted && operation.Begun is { Kind: OperationKind.Delay, Name: "" } && TryMatchOtherLength(operation)) return true;

        if (HasDeparted && FindUseWithoutKey(operation) is { } use)
        {
            Match(operation, use);
            return true;
        }

        if (HasDeparted && FindTwin(operation) is var (twin, fields))
        {
            // An input whose fields are all equal only has them in another order.
            var decision = stored.FindDecision(CodeWarnings.CallChangedCode, twin.Begun.Name);
            if (decision == true || (fields.Count == 0 && CallOperation.DiffersOnlyInInput(twin.Begun, operation.Begun)))
            {
                Match(operation, twin);
                return true;
            }

            var waited = history.Services.Stopwatch.GetElapsedTime(operation.BegunAt);
            if (history.HoldsFor(operation) && decision is null && Times.HoldDelay - waited is { Ticks: > 0 } left)
            {
                history.Pump.WakeIn(left);
                return false;
            }

            if (!history.Warn(CodeWarnings.CallChanged(twin.Begun.Name, fields), operation)) return true;
            _excused.Add(twin);
        }

        if (HasDeparted && !LeftOut.TryAdmit(operation)) return !history.End.IsRunning;

        operation.IsAdded = IsReplaying();
        if (operation is { IsAdded: true, Begun: { Kind: not OperationKind.Delay, HasKey: false } }) _firstAdded ??= operation;
        history.Start(operation);
        EqualUses.Check(operation, isInserted: operation.IsAdded && !LeftOut.FollowsRetriedFailure(_replay.Peek().Operation));
        if (operation is DelayOperation { IsAdded: true } delay && delay.Until <= history.Now) history.Outcomes.Finish(delay, Outcome.Of(null));
        return true;
    }

    /// <summary>An update may give the uses of a step keys. Those that have begun before are still recognized by their order.</summary>
    private RecordedOperation? FindUseWithoutKey(Operation operation) => operation is StepOperation { Begun: { HasKey: true } begun }
        ? FindUnmatched(_known, OperationKey.Of(begun) with { Identity = "" }).FirstOrDefault(record => record.Begun.Build != Build)
        : null;

    /// <summary>
    /// A delay with the same end or a similar length, such as a random one, is a stored delay. Any other may replace the next stored one or come before it.
    /// The task has passed this point, so it counts from the same moment and ends no later. The stored one can still be recognized.
    /// </summary>
    private bool TryMatchOtherLength(Operation delay)
    {
        var left = FindUnmatched(_expected, (OperationKind.Delay, "")).Where(record => record.Begun.Parent == delay.Begun.Parent && !_excused.Contains(record));
        if (left.FirstOrDefault() is not { } next) return false;

        var (length, storedLength) = (DelayOperation.LengthOf(delay.Begun), DelayOperation.LengthOf(next.Begun));
        var isSimilar = next.Begun.Version == version && length <= 2 * storedLength && storedLength <= 2 * length;
        if ((left.FirstOrDefault(record => HasSameEnd(record.Begun, delay.Begun)) ?? (isSimilar ? next : null)) is { } stored)
        {
            Match(delay, stored);
            return true;
        }

        if (IsReplaying() && _excused.Add(next)) delay.Begun.Until = next.Begun.Until + (long)Math.Min(0, (length - storedLength).TotalMilliseconds);
        return false;
    }

    /// <summary>Whether a delay is a stored one whose length the code computes from the clock. It has become shorter by the time since then.</summary>
    private static bool HasSameEnd(OperationBegun stored, OperationBegun delay)
    {
        var difference = TimeSpan.FromMilliseconds(stored.Until - delay.Until).Duration();
        return difference <= SameTime && DelayOperation.LengthOf(stored) - DelayOperation.LengthOf(delay) > 2 * difference;
    }

    /// <summary>Finds an earlier call that the code has not repeated, and that this one most likely repeats with another input.</summary>
    private (RecordedOperation Twin, List<string> Fields)? FindTwin(Operation call)
    {
        if (call.Input is null) return null;

        var twins = FindUnmatched(_expected, (OperationKind.Call, call.Begun.Name))
            .Where(record => record.Begun.Fields is not null && !_excused.Contains(record) && (record.FailedAfter is null || record.IsCompleted))
            .Where(record => !(record.Begun.HasKey && call.Begun.HasKey))
            .Take(MaxComparedTwins).ToList();
        if (twins.Count == 0) return null;

        var fields = JsonFields.Hash(call.Input);
        return twins.Select(twin => (Twin: twin, Fields: JsonFields.FindDiffering(twin.Begun.Fields.ByPath, fields))).MinBy(found => found.Fields.Count);
    }

    /// <summary>Returns whether any parked operation has started.</summary>
    private bool StartParked()
    {
        var count = _parked.Count;
        foreach (var operation in _parked.ToList())
            if (history.End.IsRunning && TryStart(operation)) operation.Unparked!.TrySetResult();
        _parked.RemoveAll(operation => operation.Unparked!.Task.IsCompleted);
        return _parked.Count < count;
    }

    /// <summary>Waits for an operation that the code had begun before. If it does not come, goes on without it. Returns whether anything has changed.</summary>
    private bool TryDepart(RecordedOperation missing)
    {
        // Nothing waits for the replay: the code is busy with something else.
        if (_parked.Count == 0 && (history.Open.Count == 0 || history.Open.Any(operation => operation is { IsAdded: true, IsWorking: true }))) return false;

        // Each departure halves the time, so that code that has changed much is not slow.
        var timeout = (Times.ReplayTimeout + TimeSpan.FromMilliseconds(2 * missing.Begun.Gap)) / Math.Pow(2, _departures);
        if (timeout - history.Activity.QuietTime is { Ticks: > 0 } left)
        {
            history.Pump.WakeIn(left);
            return false;
        }

        HasDeparted = true;
        if (_parked.Count == 0) SkipUnmatched();
        else if (!StartParked()) return false;
        _departures++;
        history.Activity.NoteEvent();
        return true;
    }

    /// <summary>Reports finished work that this attempt has left out, if it has done other work instead. That shows only at the end of the attempt.</summary>
    public void ReportLeftOut()
    {
        if (stored.NextRow == 0) return;

        var leftOut = stored.Order.Select(mark => mark.Operation).Where(record => record is { Live: null, IsWithdrawn: false }
            && (record.Begun.Kind == OperationKind.Signal || (record.IsCompleted && record.Begun.Kind != OperationKind.Delay))).ToList();
        if (_firstReopened is { IsCompleted: true } retried && leftOut.Find(record => record.Number > retried.FailedAfter) is { } reaction)
            history.Warnings.Report(CodeWarnings.ReactionOutdated(retried.Begun.Name, reaction.Begun.Name));
        else if (_firstAdded is { } added && leftOut.Find(record => !_excused.Contains(record)) is { } replaced)
            history.Warnings.Report(CodeWarnings.WorkReplaced(replaced.Begun.Name, added.Begun.Name));
    }

    /// <summary>Leaves out the beginnings up to the next outcome for which the code waits. They can still be recognized later.</summary>
    private void SkipUnmatched()
    {
        while (_replay.TryPeek(out var next) && (next.End is null || next.Operation.Live is null))
        {
            _replay.Dequeue();
            if (next.End is not null) next.Operation.IsEndQueued = false;

            // What a catch block did after a failure is not expected when the step is tried again.
            if (next.Operation.Number > _firstReopened?.FailedAfter) _excused.Add(next.Operation);
        }
    }
}
