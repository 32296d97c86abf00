using AgentNet.History.Operations;
using AgentNet.Messages;
using AgentNet.Tasks;

namespace AgentNet.History;

/// <summary>
/// The history of a task during one attempt. It recognizes the operations that the code begins, runs those that are new, and records them, so that
/// the next attempt gets the same outcomes in the same order. See docs/durable/durable-code.md.
/// </summary>
internal sealed partial class TaskHistory
{
    private static readonly AsyncLocal<bool> IsOutsideOfOrder = new();

    private readonly Lock _lock = new();
    private readonly StoredHistory _stored;
    private readonly HistoryWriter _writer;
    private readonly CodeThreads _threads;
    private readonly CodeScope _method;
    private readonly uint _version;
    private readonly HashSet<Operation> _open = [];
    private readonly HashSet<string> _slots = [];
    private readonly Dictionary<string, int> _slotCounts = [];

    // The entries up to this number decide what the code does next, and could come out differently in another attempt.
    private int _decisiveEntries;
    private int _deliveredEntries;
    private int _enteringThreads;

    public TaskHistory(TaskHistories services, RunAttempt run, StoredHistory stored, uint version, CancellationToken cancellationToken)
    {
        (Services, Run, CancellationToken) = (services, run, cancellationToken);
        (_stored, _version) = (stored, version);
        _writer = new HistoryWriter(services.Store, TaskId, stored.NextRow, cancellationToken);
        _threads = new CodeThreads(Stopwatch);
        _method = new CodeScope(this, step: null, _closing.Token);
        _lastEventAt = Stopwatch.GetTimestamp();
        _endCount = stored.EndCount;
        _isCatchingUp = MayHaveRunBefore;
        Unrecorded = new UnrecordedSubTasks(this, stored);
        BeginReplay();
        _observer?.Opened(this);
    }

    public TaskHistories Services { get; }

    public RunAttempt Run { get; }

    public string TaskId => Run.Task.Id;

    public CancellationToken CancellationToken { get; }

    public UnrecordedSubTasks Unrecorded { get; }

    /// <summary>False only for the very first attempt of a task that continues no other one.</summary>
    public bool MayHaveRunBefore => !TaskHistories.IsFirstRun(Run);

    /// <summary>The round of a task that has started over, or null.</summary>
    public RoundBegun? Round => _stored.Round;

    /// <summary>Whether a warning holds the task.</summary>
    public bool Holds => Services.Options.ChangedCalls == ChangedCalls.Hold;

    private TimeProvider Clock => Services.Clock;

    private TimeProvider Stopwatch => Services.Stopwatch;

    private HistoryTimes Times => Services.Times;

    private long Now => Clock.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>The code that runs on this thread. Code that the task has not started itself counts as its method.</summary>
    private CodeScope CurrentScope => CodeScope.Current is { } scope && scope.History == this ? scope : _method;

    /// <summary>Runs code whose operations a replay may leave out, since it keeps track of its own progress.</summary>
    public static async Task<T> OutsideOfOrderAsync<T>(Func<Task<T>> code)
    {
        IsOutsideOfOrder.Value = true;
        return await code();
    }

    /// <summary>Begins an operation, and returns its outcome in the order of the history.</summary>
    public Task<object?> RunAsync(Operation operation)
    {
        // A thread that waits for this lock looks like one that waits for an outcome.
        Interlocked.Increment(ref _enteringThreads);
        lock (_lock)
        {
            Interlocked.Decrement(ref _enteringThreads);
            Watch();
            operation.Scope = CurrentScope;
            if (operation.Scope.IsWithdrawn) return operation.Done.Task;
            CrashIfWanted(operation);
            if (_isClosed) return Refuse(operation.Scope, operation.Done.Task);

            Begin(operation);
        }

        operation.Running = DriveAsync(operation);
        return operation.Done.Task;
    }

    /// <summary>Whether the code on this thread runs inside a step of this name.</summary>
    public bool IsInStep(string name)
    {
        for (var step = CurrentScope.Step; step is not null; step = step.Scope.Step)
            if (step.Begun.Kind == OperationKind.Step && step.Begun.Name == name) return true;
        return false;
    }

    /// <summary>Ends a race. Returns the operations of its branches that are still open, which will get no outcome.</summary>
    public List<Operation> Withdraw(StepOperation race)
    {
        lock (_lock)
        {
            race.Record!.IsDecided = true;
            foreach (var branch in race.Branches) branch.OpenCount = 0;
            var losers = _open.Where(operation => operation.Scope.IsWithdrawn).ToList();
            _open.ExceptWith(losers);
            _parked.RemoveAll(operation => operation.Scope.IsWithdrawn && operation.Unparked!.TrySetResult());
            _waits.RemoveAll(operation => operation.Scope.IsWithdrawn);
            foreach (var call in losers.OfType<CallOperation>()) EndLooking(call, isNew: false);
            return losers;
        }
    }

    /// <summary>Stores all entries so far. Returns false if another attempt is ahead of this one, which then ends.</summary>
    public async Task<bool> WriteAsync()
    {
        Interlocked.Increment(ref _jobs);
        try
        {
            if (await _writer.WriteAsync()) return true;
            Abandon();
        }
        catch (Exception error)
        {
            Break(error);
        }
        finally
        {
            Kick();
            Interlocked.Decrement(ref _jobs);
        }

        return false;
    }

    public bool IsSlotUsed(string slot)
    {
        lock (_lock) return _slots.Contains(slot);
    }

    public bool TryUseSlot(string slot)
    {
        lock (_lock) return _slots.Add(slot);
    }

    private void Begin(Operation operation)
    {
        var begun = operation.Begun;
        operation.BegunAt = Stopwatch.GetTimestamp();
        operation.Group = _deliveries;
        begun.Parent = operation.Scope.StepNumber;
        begun.Gap = (long)Stopwatch.GetElapsedTime(_lastEventAt, operation.BegunAt).TotalMilliseconds;
        begun.IsUnordered = IsOutsideOfOrder.Value;
        if (begun.Kind == OperationKind.Delay) begun.Version = _version;
        if (_threads.CurrentCause is { } cause) cause.HasReaction = true;
        if (CodeScope.Current?.History == this) _threads.Enter();
        (_lastEventAt, _lastBeginAt) = (operation.BegunAt, operation.BegunAt);
        operation.Scope.OpenCount++;
        _open.Add(operation);
        BegunCount++;
        CurrentWork.Value?.Operation = operation;
        Recognize(operation);

        // The thread may block now, and then never reports that it leaves.
        if (HasPendingWork) WakeIn(CodeThreads.CheckInterval);
    }

    /// <summary>Records an operation that the history does not know.</summary>
    private void Start(Operation operation)
    {
        var begun = operation.Begun;
        if (operation is StepOperation { HasFixedSlot: true } step && IsSecondUse(step) && !Warn(CodeWarnings.StepNameReused(begun.Name))) return;

        begun.Slot = UseSlot(operation);

        // With another operation open, the code may have seen a race.
        if (_open.Count > operation.Scope.Depth + 1) _decisiveEntries = Math.Max(_decisiveEntries, _deliveredEntries);
        var entries = Record(begun, operation.Scope, out var record, operation is WaitOperation wait ? ShareEnd(wait) : null, operation.Input);

        // A task that must never repeat a call has to know each one, also after a crash. So has a race, to cancel the calls of its losers.
        if (begun.Kind == OperationKind.Call && (HoldsFor(operation) || operation.Scope.IsInRace)) _decisiveEntries = entries;

        // Functions of models may run at the same time, and only the entries tell whose sub-task is whose.
        if (begun.Kind == OperationKind.Call && FunctionStepNames.FindCall(operation.Scope.Step?.Record) is not null) _decisiveEntries = entries;
        if (begun.Kind == OperationKind.Delay) _ = WriteAsync();
        operation.IsAdded |= begun.IsUnordered;
        Attach(operation, record);
    }

    private bool IsSecondUse(StepOperation step) => step.Earlier is not null || (_slots.Contains(step.SlotOf(1)) && HasValue(step.SlotOf(1)));

    private string UseSlot(Operation operation)
    {
        var first = operation.SlotOf(1);
        if (_slots.Add(first) || operation.HasFixedSlot) return first;

        var count = _slotCounts.GetValueOrDefault(first, 1);
        while (!_slots.Add(operation.SlotOf(++count))) continue;
        _slotCounts[first] = count;
        return operation.SlotOf(count);
    }

    /// <summary>Adds the beginning of an operation to the history. Returns the number of entries.</summary>
    private int Record(OperationBegun begun, CodeScope scope, out RecordedOperation record, NamedValue? value = null, byte[]? input = null)
    {
        record = new RecordedOperation(_stored.Operations.Count + 1, begun, scope.Step?.Record);
        _stored.Operations.Add(record);
        return Append(new HistoryEntry { Begun = begun }, value, input);
    }

    /// <summary>Gives an operation its place in the history, from which it runs or gets its stored outcome.</summary>
    private void Attach(Operation operation, RecordedOperation record)
    {
        (operation.Record, record.Live) = (record, operation);
        _seen.Add(record.Number);
        if (record.End is null)
        {
            operation.NeedsEntries = _decisiveEntries;
            HasSkippedUnrecordedStep |= operation is StepOperation && HasValue(record.Begun.Slot);
            if (operation is WaitOperation wait) AddWait(wait);
            else if (operation is CallOperation call && _isCatchingUp) BeginLooking(call);
        }

        operation.Unparked?.SetResult();
    }

    private int Append(HistoryEntry entry, NamedValue? value = null, byte[]? input = null, IReadOnlyList<NamedValue>? shared = null)
    {
        if (_writeAt is null)
        {
            _writeAt = Stopwatch.GetTimestamp();
            WakeIn(Times.WriteDelay);
        }

        return _writer.Add(entry, value, input, shared);
    }

    /// <summary>Brings an operation to its outcome. It starts on the caller's thread, so the work has the caller's tenant, trace and log scope.</summary>
    private async Task DriveAsync(Operation operation)
    {
        if (operation.Unparked is { } unparked) await unparked.Task;
        if (operation.Record is not { } record) return;

        var end = record.End;
        Outcome? outcome;
        try
        {
            outcome = end is null ? await WorkAsync(operation) : await RecallAsync(operation, end);
        }
        catch (Exception error)
        {
            outcome = Outcome.OfFailure(error);
        }

        if (outcome is not null) await ArriveAsync(operation, outcome, isRecalled: end is not null);
    }

    /// <summary>What has led the code here is stored before the effect begins.</summary>
    private async Task<Outcome?> WorkAsync(Operation operation)
    {
        if (operation is WaitOperation) return null;
        if (operation.NeedsEntries > _writer.Written && !await WriteAsync()) return null;

        return operation.Scope.IsWithdrawn || Pause is not null || CancellationToken.IsCancellationRequested ? null : await operation.WorkAsync();
    }

    private static async Task<Outcome> RecallAsync(Operation operation, OperationEnded end) => end.Failure is not { } failure
        ? await operation.RecallAsync(end)
        : ExceptionCopy.TryRead(failure) is { } error
            ? new Outcome(end, null, error)
            : Outcome.OfMismatch(operation.Begun.Name, $"failure of '{operation.Begun.Name}'", $"its exception {failure.Type} cannot be created");
}
