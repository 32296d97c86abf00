using AgentNet.AI.Metering;
using AgentNet.Durable.Operations;
using AgentNet.Durable.Recording;
using AgentNet.Durable.Scheduling;
using AgentNet.Durable.Undo;
using AgentNet.Durable.Warnings;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Tasks;

namespace AgentNet.Durable.Replay;

/// <summary>
/// An attempt that only repeats its history, to learn whether the code still fits it. No step, call, request or function runs, and the code
/// gets no outcome after its last stored operation has begun. See docs/deploy/check.md.
/// </summary>
internal sealed class DryRun : WaitObserver, IHistoryObserver
{
    private readonly List<CodeWarning> _warnings = [];
    private readonly HashSet<Operation> _stopped = [];
    private volatile TaskHistory? _history;
    private RecordedOperation? _last;
    private AttemptPause? _pause;
    private string? _firstNew;
    private bool _isHalted;

    /// <summary>The dry run to which the code on this thread belongs, or null.</summary>
    public static DryRun? Running => Current as DryRun;

    /// <summary>Whether the attempt only opens the session of a conversation, and has no message to answer.</summary>
    public bool IsOfThread { get; init; }

    /// <summary>An unfinished step whose operations the replay has left out, since its code must not run.</summary>
    public string? Hidden { get; private set; }

    /// <summary>What the check of a thread could not look at, although nothing speaks against it.</summary>
    public string? Unexamined { get; set; }

    /// <summary>What the code has tried outside of its history, and was refused. Nothing that it does afterwards counts.</summary>
    public string? Refusal { get; private set; }

    /// <summary>The reason for which the task would be held, once the run has ended.</summary>
    public Problem? Hold => (_pause ?? _history?.Pause)?.Result.Problem is { Code: Problem.Held } reason ? reason : null;

    /// <summary>The exception with which the code would end its attempt.</summary>
    public Exception? Failure => _history?.End.Failure;

    public IReadOnlyList<CodeWarning> Warnings => _warnings;

    /// <summary>Whether the code gets no more outcomes. What follows has never run, and may have effects outside of steps.</summary>
    public bool IsAtEnd => !History.Replay.HasBeginnings;

    bool IHistoryObserver.IgnoresHolds => false;

    private TaskHistory History => _history!;

    public override void Awaits(Task wait)
    {
    }

    public void NoteRefusal(string reason) => Refusal ??= reason;

    /// <summary>Returns the stored work that the code has not got to, and why. Null if it has got to the end of its history.</summary>
    public string? FindUnseen()
    {
        if (_history is null) return "The replay has not begun in time.";

        lock (History.Lock)
        {
            if (_last is not { Live: null, IsWithdrawn: false, IsDropped: false } || History.Replay.IsExcused(_last)) return null;

            var next = _firstNew ?? History.Open.Where(one => one.IsAdded).Select(one => Describe(one.Begun)).FirstOrDefault();
            return next is null
                ? $"The code has not got to {Describe(_last.Begun)}, which the task has begun."
                : $"The code begins {next}, which the task has not done, before it gets to {Describe(_last.Begun)}.";
        }
    }

    /// <summary>Returns whether an operation goes on to its outcome.</summary>
    public bool Meet(Operation operation)
    {
        var record = operation.Record!;
        lock (History.Lock)
        {
            var isNew = ReferenceEquals(record.Begun, operation.Begun);
            if (record.End is not null || record.HasResult || operation is WaitOperation) return true;
            if (!isNew && operation is StepOperation { HaltsInDryRun: true } or { Begun.Kind: OperationKind.Race }) return true;

            if (isNew && MayPassOver(operation))
            {
                History.Outcomes.Finish(operation, Outcome.Of(null));
                History.Pump.Kick();
                return false;
            }

            _stopped.Add(operation);
            if (isNew) _firstNew ??= Describe(operation.Begun);
            else if (operation is StepOperation step) Skip(step);
            return false;
        }
    }

    /// <summary>Leaves this branch of the code where it is, before a request or a function. Called under the lock.</summary>
    /// <param name="what">What the code would begin, if the history lacks that.</param>
    public void Halt(CodeScope scope, string? what)
    {
        _isHalted = true;
        _firstNew ??= what;

        // An attempt that is held waits for its steps, unless they wait themselves.
        scope.OpenCount++;
        if (what is null && scope.Step is { } step) Skip(step);
        History.Activity.NoteEvent();
    }

    /// <summary>Whether the code waits, and so needs no processor at the moment.</summary>
    public bool IsWaiting()
    {
        if (_history is null) return false;

        lock (History.Lock) return IsStill();
    }

    /// <summary>Ends the attempt if it has shown all that it can. Returns whether it has ended.</summary>
    /// <param name="isLate">Whether it ends in any case.</param>
    public bool TryEnd(bool isLate)
    {
        if (_history is null) return isLate;

        lock (History.Lock)
        {
            if (History.End.IsRunning && !isLate && Refusal is null && !HasSettled()) return false;

            // A real attempt notices this when it falls asleep.
            if (History.End.IsRunning && IsAtEnd) History.Replay.ReportLeftOut();

            // The last write of the attempt fails from here on, which replaces its pause.
            _pause = History.Pause;
            History.End.Abandon(new AttemptPause(DateTimeOffset.MinValue, new AttemptResult { Sleeps = true }));
            return true;
        }
    }

    void IHistoryObserver.Opened(TaskHistory history)
    {
        history.Recorder.Discard();
        _last = history.StoredBeginnings.LastOrDefault();
        _history = history;
    }

    bool IHistoryObserver.CrashesBefore(Operation? operation) => false;

    bool IHistoryObserver.CrashesBeforeRequest(string step) => false;

    void IHistoryObserver.Warned(CodeWarning warning) => _warnings.Add(warning);

    private static string Describe(OperationBegun begun) => begun switch
    {
        { Kind: OperationKind.Call, Name: Question.Capability } => "a question",
        { Kind: OperationKind.Call } => $"the call '{begun.Name}'",
        { Kind: OperationKind.Signal } => "the wait for a signal",
        { Kind: OperationKind.Delay } => "a delay",
        _ => $"the step '{begun.Name}'",
    };

    /// <summary>
    /// The code can go on without what an update has added, if that has no result. It must still have a wait or other work ahead at which it stops.
    /// </summary>
    private bool MayPassOver(Operation operation) => operation is { IsAdded: true } and (NamedStep<object?> or CallOperation { HasResult: false })
        && _last is { Live: null } && (_last.Begun.Kind != operation.Begun.Kind || _last.Begun.Name == Question.Capability)
        && operation.Begun.Name != Question.Capability;

    /// <summary>The code of an unfinished step does not run, so the replay must not wait for the operations inside it.</summary>
    private void Skip(StepOperation step)
    {
        var inside = History.StoredBeginnings.Where(record => record.Parent == step.Record && record.Live is null).ToList();
        if (inside.Count == 0) return;

        if (!inside.TrueForAll(record => UndoLog.IsBackoff(record.Begun, step.Begun))) Hidden ??= step.Begun.Name;
        step.Record!.IsDecided = true;
        History.Pump.Kick();
    }

    private bool IsStill() => !History.Pump.HasJobs && !History.Activity.HasWork && (_isHalted || History.Open.Count > 0)
        && History.Open.All(operation => operation switch
        {
            { Outcome: not null } or { Record: null } => true,
            { Record.End: not null } => false,
            _ => !operation.IsWorking || _stopped.Contains(operation),
        });

    private bool HasSettled()
    {
        if (!IsStill()) return false;
        if (IsAtEnd) return true;

        // The replay waits for new work without a limit. Other branches may still get further.
        return _firstNew is not null && !History.Replay.HasParked && History.Activity.QuietTime >= History.Services.Times.QuietAfterAnswer;
    }
}
