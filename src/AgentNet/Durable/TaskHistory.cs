using System.Diagnostics;
using AgentNet.Common.Tenants;
using AgentNet.Durable.Operations;
using AgentNet.Durable.Recording;
using AgentNet.Durable.Replay;
using AgentNet.Durable.Scheduling;
using AgentNet.Durable.Values;
using AgentNet.Durable.Warnings;
using AgentNet.Messages;
using AgentNet.Tasks;
using AgentNet.Tenants;

namespace AgentNet.Durable;

/// <summary>
/// The history of a task during one attempt. It recognizes the operations that the code begins, runs those that are new, and records them, so that
/// the next attempt gets the same outcomes in the same order. See docs/durable/durable-code.md.
/// </summary>
/// <remarks>
/// Its parts keep their own state under the one <see cref="Lock"/>. Code outside of this folder uses only the methods of this class, which take the lock.
/// </remarks>
internal sealed partial class TaskHistory
{
    private static readonly AsyncLocal<bool> IsOutsideOfOrder = new();

    private readonly StoredHistory _stored;
    private readonly CodeScope _method;
    private readonly uint _version;
    private readonly HashSet<Operation> _open = [];

    public TaskHistory(TaskHistories services, RunAttempt run, StoredHistory stored, uint version, CancellationToken cancellationToken)
    {
        (Services, Run, CancellationToken) = (services, run, cancellationToken);
        (_stored, _version) = (stored, version);
        Options = services.OptionsOf(stored);
        Recorder = new HistoryRecorder(this, stored);
        Replay = new ReplayCursor(this, stored, version);
        Waits = new OpenWaits(this);
        Outcomes = new OutcomeQueue(this, stored.EndCount);
        Pump = new OutcomePump(this);
        Activity = new CodeActivity(this, services.Stopwatch);
        Failures = new DeliveredFailures(this);
        Warnings = new WarningReporter(this);
        End = new AttemptEnd(this);
        Unrecorded = new UnrecordedSubTasks(this, stored);
        DeadQuestions = new DeadQuestions(this, stored);
        _method = new CodeScope(this, step: null, End.Closing);
        Replay.Load();
        Observer?.Opened(this);
    }

    public Lock Lock { get; } = new();

    public HistoryRecorder Recorder { get; }

    public ReplayCursor Replay { get; }

    public OpenWaits Waits { get; }

    public OutcomeQueue Outcomes { get; }

    public OutcomePump Pump { get; }

    public CodeActivity Activity { get; }

    public DeliveredFailures Failures { get; }

    public WarningReporter Warnings { get; }

    public AttemptEnd End { get; }

    public UntrustedMark Untrusted { get; } = UntrustedMark.Current ?? new UntrustedMark();

    /// <summary>The operations that the code has begun, and whose outcomes it has not received.</summary>
    public IReadOnlySet<Operation> Open => _open;

    public TaskHistories Services { get; }

    /// <summary>The options of the program, with the defaults with which the task has begun.</summary>
    public AgentNetOptions Options { get; }

    public RunAttempt Run { get; }

    public string TaskId => Run.Task.Id;

    public CancellationToken CancellationToken { get; }

    public UnrecordedSubTasks Unrecorded { get; }

    public DeadQuestions DeadQuestions { get; }

    /// <summary>False only for the very first attempt of a task that continues no other one.</summary>
    public bool MayHaveRunBefore => !TaskHistories.IsFirstRun(Run);

    /// <summary>The round of a task that has started over, or null.</summary>
    public RoundBegun? Round => _stored.Round;

    /// <summary>Whether a warning holds the task.</summary>
    public bool Holds => Options.Tasks.ChangedCalls == ChangedCalls.Hold;

    /// <summary>Whether a step was found whose inner calls the history does not know.</summary>
    public bool HasSkippedUnrecordedStep { get; private set; }

    /// <summary>The time in Unix milliseconds.</summary>
    public long Now => Clock.GetUtcNow().ToUnixTimeMilliseconds();

    private TimeProvider Clock => Services.Clock;

    private TimeProvider Stopwatch => Services.Stopwatch;

    private HistoryTimes Times => Services.Times;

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
        OpenTransaction.Check(this, operation);
        Activity.BeginEntering();
        lock (Lock)
        {
            Activity.EndEntering();
            End.Watch();
            CheckUndo(operation);
            operation.Scope = CurrentScope;
            if (operation.Scope.IsWithdrawn)
            {
                Steps.EndLoser(operation.Scope.Step, outcome: null);
                Undos?.NoteRefused(operation);
                return operation.Done.Task;
            }

            CrashIfWanted(operation);
            HandOverBefore(operation);
            if (!End.Admits(operation))
            {
                // It is cancelled with the others when the steps have ended.
                if (End.IsDraining && operation.Scope.Step is not null) _open.Add(operation);
                Undos?.NoteRefused(operation);
                return End.Refuse(operation.Scope, operation.Done.Task);
            }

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

    /// <summary>Whether a step that has just been begun may run. An attempt that has left its code waits only for the steps that were running.</summary>
    public bool MayRunStep(StepOperation step)
    {
        lock (Lock)
        {
            if (!End.StopsWork && !step.Scope.IsWithdrawn) return true;

            _open.Remove(step);
            Steps.EndLoser(step, outcome: null);
            Undos?.NoteEnd(step, outcome: null);
            Pump.KickIfPending();
            return false;
        }
    }

    /// <summary>Ends a race. Returns the operations of its branches that are still open, which will get no outcome.</summary>
    public List<Operation> Withdraw(StepOperation race, bool hasFailed)
    {
        lock (Lock)
        {
            race.Record!.IsDecided = true;
            foreach (var branch in race.Branches) branch.OpenCount = 0;
            var losers = _open.Where(operation => operation.Scope.IsWithdrawn).ToList();
            _open.ExceptWith(losers);
            if (hasFailed) Steps.AddLosers(losers);
            Replay.RemoveWithdrawn();
            Waits.RemoveWithdrawn();
            foreach (var call in losers.OfType<CallOperation>()) Waits.EndLooking(call, isNew: false);
            return losers;
        }
    }

    /// <summary>Stores all entries so far. Returns false if another attempt is ahead of this one, which then ends.</summary>
    public async Task<bool> WriteAsync()
    {
        Pump.BeginJob();
        try
        {
            if (await Recorder.WriteAsync()) return true;
            Abandon();
        }
        catch (Exception error)
        {
            Break(error);
        }
        finally
        {
            Pump.Kick();
            Pump.EndJob();
        }

        return false;
    }

    public bool IsSlotUsed(string slot)
    {
        lock (Lock) return Recorder.IsSlotUsed(slot);
    }

    public bool TryUseSlot(string slot)
    {
        lock (Lock) return Recorder.TryUseSlot(slot);
    }

    /// <summary>Called when a thread leaves the code of the task.</summary>
    public void LeaveCode()
    {
        if (!CodeThreads.MustReportLeaving) return;

        lock (Lock)
            if (Activity.Threads.Leave(endsDelivery: false)) Pump.KickIfPending();
    }

    /// <summary>Records an operation that the history does not know.</summary>
    public void Start(Operation operation)
    {
        Debug.Assert(Lock.IsHeldByCurrentThread);
        if (operation is StepOperation { HasFixedSlot: true } step && IsSecondUse(step) && !Warn(CodeWarnings.StepNameReused(step.Begun.Name))) return;

        var record = Recorder.RecordBeginning(operation);
        operation.IsAdded |= operation.Begun.IsUnordered;
        Attach(operation, record);
    }

    /// <summary>Gives an operation its place in the history, from which it runs or gets its stored outcome.</summary>
    public void Attach(Operation operation, RecordedOperation record)
    {
        Debug.Assert(operation.Record is null && record.Live is null, "An operation and a record are matched only once.");
        (operation.Record, record.Live) = (record, operation);
        Replay.NotePassed(new Mark(record));
        if (record.End is null && Finder is null)
        {
            operation.NeedsEntries = Recorder.DecisiveEntries;
            HasSkippedUnrecordedStep |= operation is StepOperation && HasValue(record.Begun.Slot);
            if (operation is WaitOperation wait) Waits.Add(wait);
            else if (operation is CallOperation call) Waits.BeginLooking(call);
        }
    }

    /// <summary>Notes that an operation gets its outcome, or will never get one.</summary>
    public void RemoveOpen(Operation operation) => _open.Remove(operation);

    private bool IsSecondUse(StepOperation step) => step.Earlier is not null || (Recorder.IsSlotUsed(step.SlotOf(1)) && HasValue(step.SlotOf(1)));

    private void Begin(Operation operation)
    {
        var begun = operation.Begun;
        operation.BegunAt = Stopwatch.GetTimestamp();
        operation.Group = Outcomes.Deliveries;
        begun.Parent = operation.Scope.StepNumber;
        begun.Gap = (long)Stopwatch.GetElapsedTime(Activity.LastEventAt, operation.BegunAt).TotalMilliseconds;
        begun.IsUnordered = IsOutsideOfOrder.Value;
        if (begun.Kind == OperationKind.Delay) begun.Version = _version;
        if (Activity.Threads.CurrentCause is { } cause) cause.HasReaction = true;
        if (CodeScope.Current?.History == this) Activity.Threads.NoteBegin(operation);
        Activity.NoteBegin(operation.BegunAt);
        operation.Scope.OpenCount++;
        operation.Scope.BegunCount++;
        Cleanups.NoteBegin(operation);
        _open.Add(operation);
        BegunCount++;
        CurrentWork.Value?.Operation = operation;
        Replay.Recognize(operation);

        // The thread may block now, and then never reports that it leaves.
        if (Pump.HasPendingWork) Pump.WakeIn(CodeThreads.CheckInterval);
    }

    /// <summary>Brings an operation to its outcome. It starts on the caller's thread, so the work has the caller's tenant, trace and log scope.</summary>
    private async Task DriveAsync(Operation operation)
    {
        if (operation.Unparked is { } unparked) await unparked.Task;
        if (operation.Record is not { } record) return;
        if (!await MayGoOnAsync(operation))
        {
            lock (Lock) Steps.NoteRefused(operation);
            if (operation is StepOperation refused) Undos?.NoteEnd(refused, outcome: null);
            return;
        }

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
        if (operation is not StepOperation step) return;

        Undos?.NoteEnd(step, outcome);
        if (outcome?.Error is { } failure) LogLateFailure(step, failure);
    }

    /// <summary>What has led the code here is stored before the effect begins.</summary>
    private async Task<Outcome?> WorkAsync(Operation operation)
    {
        if (operation is WaitOperation) return null;
        if (operation is StepOperation { Announce: { } announce } && !await TryAnnounceAsync(announce)) return null;
        if (!Recorder.HasWritten(operation.NeedsEntries) && !await WriteAsync()) return null;

        return operation.Scope.IsWithdrawn || End.StopsWork || CancellationToken.IsCancellationRequested ? null : await operation.WorkAsync();
    }

    private async ValueTask ArriveAsync(Operation operation, Outcome outcome, bool isRecalled)
    {
        bool isLate, isAccepted;
        lock (Lock)
        {
            if (operation is CallOperation call) Waits.EndLooking(call, isNew: false);
            if (operation.Scope.IsWithdrawn) Steps.EndLoser(operation as StepOperation, outcome);

            isLate = !End.Accepts(operation);
            isAccepted = !isLate && !operation.Scope.IsWithdrawn;
            if (isAccepted)
            {
                Outcomes.Accept(operation, outcome, isRecalled);
                Pump.BeginJob();
            }
        }

        if (isLate) await ArriveLateAsync(operation, outcome);
        else if (isAccepted) Pump.Deliver();
    }

    private async Task<Outcome> RecallAsync(Operation operation, OperationEnded end)
    {
        if (end.Failure is not { } failure) return await operation.RecallAsync(end);

        var name = operation.Begun.Name;
        if (ExceptionCopy.TryRead(failure) is not { } error)
            return Outcome.OfMismatch(name, $"failure of '{name}'", $"its exception {failure.Type} cannot be created");

        // Many exceptions carry a connection or a stream at which no code looks, so this alone holds no task.
        if (ExceptionCopy.FindLoss(failure) is { } loss) Advise(CodeWarnings.FailureUnreadable(name, loss));
        return new Outcome(end, null, error);
    }
}
