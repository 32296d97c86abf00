using AgentNet.Common;
using AgentNet.Durable.Operations;
using AgentNet.Durable.Scheduling;
using AgentNet.Durable.Warnings;
using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Tasks;

namespace AgentNet.Durable.Undo;

/// <summary>
/// Makes sure that steps, and calls with an undo, are known before they begin, and that their outcomes are stored even if their attempt has ended. An
/// attempt has one from its first undo on.
/// </summary>
internal sealed class UndoRecorder
{
    private static readonly TimeSpan UpdateInterval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LateWriteTimeout = TimeSpan.FromMinutes(1);
    private static readonly byte[] Failed = [.. "\"failed\""u8];

    private readonly TaskHistory _history;
    private readonly HashSet<int> _named;
    private readonly List<Operation> _live = [];
    private readonly Dictionary<StepOperation, Run> _running = [];
    private readonly List<ITimer> _timers = [];
    private bool _isKnown;
    private bool _knowsAllSteps;

    public UndoRecorder(TaskHistory history, UndoLog log)
    {
        _history = history;
        _named = [.. log.All.Select(work => work.Operation.Number)];
        _isKnown = _knowsAllSteps = history.Run.Undo is { Pool: not "" };
        HasLosers = log.All.Any(work => work.HasLost);
        history.Services.Stoppable[history.TaskId] = this;
    }

    /// <summary>Whether a branch that has lost its race has begun work with an undo.</summary>
    public bool HasLosers { get; private set; }

    /// <summary>Whether the attempt has stopped because the end of its task is decided.</summary>
    public bool IsStopped { get; private set; }

    /// <summary>Whether the method of the attempt is over.</summary>
    public bool IsFinished { get; private set; }

    /// <summary>The code of the steps for which the attempt waits, although its method is over. Used under the lock.</summary>
    public IEnumerable<CodeScope> AwaitedCode => IsFinished ? _running.Keys.Where(step => step.IsWorking).SelectMany(step => step.Branches) : [];

    private TaskHistories Services => _history.Services;

    /// <summary>The runs that will end by themselves. A step that waits for its own operations gets no more outcomes.</summary>
    private IEnumerable<Run> Ending => _running.Where(step => step.Key.IsWorking || step.Value.HasEnded).Select(step => step.Value);

    /// <summary>Returns whether an operation may go on to its outcome. No step or call begins after the coordinator has accepted a cancel.</summary>
    public async Task<bool> BeginAsync(Operation operation)
    {
        var record = operation.Record!;
        var isNew = record.End is null && operation is not WaitOperation;
        if ((isNew || (operation.Undo is not null && !_isKnown)) && !await AskAsync()) return false;
        if (operation.Undo is null && !IsStepWithoutUndo(operation)) return true;

        lock (_history.Lock)
        {
            if (operation.Undo is not null)
            {
                _live.Add(operation);
                if (!_named.Add(record.Number) && !isNew) return true;
            }

            // An attempt that drains still runs the inner steps of its running steps.
            var mayBegin = operation.Undo is null ? _history.End.DeliversOutcomes : _history.End.IsRunning;
            if (!mayBegin || operation.Scope.IsWithdrawn) return false;

            if (isNew) AddRun(operation);
            else _history.Recorder.Append(new HistoryEntry { Undo = new UndoEntry { Named = record.Number } });
            AddEarlierSteps();
        }

        return await _history.WriteAsync();
    }

    /// <summary>Stores how a step has ended if the history has not.</summary>
    /// <param name="outcome">Null if the step has not run.</param>
    public void NoteEnd(StepOperation step, Outcome? outcome)
    {
        var isCancelled = outcome?.Error is { } error && _history.CancellationToken.IsCancellationRequested
            && TaskHistory.CausesOf(error).Any(cause => cause is OperationCanceledException);

        // A step that still has operations may have caught their end, and made up its outcome. If the history has accepted it, they are losers of a race.
        if (step.IsWorking || step.HasEndedNow) End(step, outcome, isCancelled);
        else if (TryEnd(step) is { } run) Forget(step, run);
    }

    /// <summary>Notes that a step goes no further, since the attempt has refused its next operation. After a failed try, that is its backoff.</summary>
    public void NoteRefused(Operation operation)
    {
        if (operation.Scope.Step is { } step) End(step, outcome: null, isUnfinished: !UndoLog.IsBackoff(operation.Begun, step.Begun));
    }

    /// <summary>Records the work with an undo in the branches that have lost. It is undone even if the task completes.</summary>
    public void NoteLosers(StepOperation race, CodeScope winner)
    {
        lock (_history.Lock)
        {
            var losers = _live.Where(operation => HasLost(operation.Scope)).Select(operation => operation.Record!.Number).ToList();
            if (losers.Count == 0 && !HasLosers) return;

            HasLosers |= losers.Count > 0;
            _history.Recorder.Append(new HistoryEntry { Undo = new UndoEntry { Lost = new LostRace { Race = race.Record!.Number, Operations = { losers } } } });
        }

        bool HasLost(CodeScope scope) => scope.Step is { } step && (step == race ? scope != winner : HasLost(step.Scope));
    }

    /// <summary>Leaves the code where it is, and cancels the attempt once its steps have ended.</summary>
    public void Stop()
    {
        lock (_history.Lock)
        {
            if (IsStopped || IsFinished) return;

            IsStopped = true;
            if (_history.End.IsRunning) _history.End.PauseAfterSteps(Postponement("The task is undone.", TimeSpan.Zero));
            CancelAfterGrace();
        }

        CancelWhenStepsHaveEnded();
    }

    /// <summary>Waits for the steps that are still running, so that no later attempt has to run them again.</summary>
    /// <param name="unwanted">Cancelled when the coordinator no longer waits for this attempt.</param>
    public async Task FinishAsync(CancellationToken unwanted)
    {
        Task stored;
        lock (_history.Lock)
        {
            IsFinished = true;

            // An attempt that ends by itself does not wait for a step without an undo, such as the loser of a race.
            if (!IsStopped && !_history.CancellationToken.IsCancellationRequested)
                foreach (var step in _running.Keys.Where(step => step.Undo is null && !_running[step].HasEnded).ToList()) _running.Remove(step);

            stored = Task.WhenAll(Ending.Where(run => run.HasEnded || IsStopped || _history.Pause is null).Select(run => run.Stored.Task));
            if (!stored.IsCompleted) CancelAfterGrace();
        }

        Services.Stoppable.TryRemove(KeyValuePair.Create(_history.TaskId, this));
        await stored.WaitAsync(unwanted).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_history.Lock) _timers.ForEach(timer => timer.Dispose());
        if (!HasLosers || _history.Pause is not { Result.StartsOver: true }) return;

        _history.Advise(new CodeWarning(
            "undo-dropped",
            _history.Run.Task.Capability,
            "The task has started over, so the losers of its races are not undone. Run such a race in a sub-task, which undoes them before it ends."));
        await _history.Warnings.Reporting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Whether it is a step without an undo that has effects of its own, and no result yet.</summary>
    private static bool IsStepWithoutUndo(Operation operation) =>
        operation is StepOperation { Undo: null, MayRunAgain: false, Earlier: null, Outcome: null, Record: { End: null, HasResult: false } };

    private void AddRun(Operation operation)
    {
        var run = new UndoableRun { Operation = operation.Record!.Number, Id = Guid.NewGuid().ToString("n"), HasNoUndo = operation.Undo is null };
        if (operation is StepOperation step && !_running.TryAdd(step, new Run(run.Id))) return;

        _history.Recorder.Append(new HistoryEntry { Undo = new UndoEntry { Run = run } });
    }

    /// <summary>Adds the steps that have begun before the first undo, and still run beside it.</summary>
    private void AddEarlierSteps()
    {
        if (_knowsAllSteps) return;

        _knowsAllSteps = true;
        foreach (var step in _history.Open.Where(IsStepWithoutUndo).Cast<StepOperation>())
            if (step.Branches is not [{ Running.IsCompleted: true }] && step.Running is { IsCompleted: false }) AddRun(step);
    }

    private async Task<bool> AskAsync()
    {
        var token = _history.CancellationToken;
        try
        {
            if (!_isKnown && !await Retry.WhileUnavailableAsync(() => Task.FromResult(Services.Format.TryUse(Feature.Undo)), token))
            {
                const string Reason = "An earlier version runs on some nodes, and would not undo its work. The task goes on when all nodes are updated.";
                lock (_history.Lock)
                    if (_history.End.IsRunning) _history.End.PauseAfterSteps(Postponement(Reason, UpdateInterval));
                return false;
            }

            var isAllowed = _isKnown ? await IsUndecidedAsync(token) : await SharedUndos.AnnounceAsync(Services, _history.Run.Task, _history.Pool, token);
            if (isAllowed) return _isKnown = true;

            Stop();
        }
        catch (Exception error)
        {
            _history.Break(error);
        }

        return false;
    }

    /// <summary>Asks the coordinator whether the end of the task is still open.</summary>
    private async Task<bool> IsUndecidedAsync(CancellationToken token)
    {
        var effect = new BeginEffect { TaskId = _history.TaskId, Pool = _history.Pool };
        return (await Retry.WhileUnavailableAsync(() => Services.Tasks.AskAsync<EffectAllowed>(effect, token), token)).IsAllowed;
    }

    private void End(StepOperation step, Outcome? outcome, bool isUnfinished)
    {
        if (TryEnd(step) is not { } run) return;

        _history.Pump.RunInBackground(async () =>
        {
            try
            {
                await StoreAsync(step, run, outcome, isUnfinished);
                if (step.Undo is null && outcome?.SlotContent is not null) await MarkIfLateAsync(run);
            }
            catch (Exception error)
            {
                Services.Logger.LogWarning(
                    error, "The end of step {Step} of task {TaskId} was not stored, so the step may run again.", step.Begun.Name, _history.TaskId);
            }

            Forget(step, run);
        });
    }

    /// <summary>Returns null if the step has no run, or that has ended before.</summary>
    private Run? TryEnd(StepOperation step)
    {
        lock (_history.Lock)
        {
            if (!_running.TryGetValue(step, out var run) || run.HasEnded) return null;

            run.HasEnded = true;
            return run;
        }
    }

    private void Forget(StepOperation step, Run run)
    {
        lock (_history.Lock) _running.Remove(step);
        run.Stored.SetResult();
        if (IsStopped) CancelWhenStepsHaveEnded();
    }

    private async Task StoreAsync(StepOperation step, Run run, Outcome? outcome, bool isUnfinished)
    {
        if (step.HasEndedNow && !isUnfinished)
        {
            await ((Task)_history.Recorder.WriteAsync()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (_history.Recorder.HasWritten(step.EndEntry)) return;
        }

        // A result that an earlier attempt has stored is read, and has no content for the slot.
        if (outcome is { Error: null, SlotContent: null }) return;

        var (slot, content) = outcome?.SlotContent is { } result
            ? (step.Record!.Begun.Slot, result)
            : (UndoLog.SlotOfRun(run.Id), isUnfinished ? UndoLog.Unfinished : Failed);
        using var time = new CancellationTokenSource(LateWriteTimeout);
        await Services.Payloads.AddAsync(_history.TaskId, _history.NameOf(slot), content, time.Token);
        if (step.Undo is null || outcome is not { SlotContent: not null, End: { } end } || end is { IsLossy: false, Difference: "" }) return;

        // The entry that says how the copy differs is not stored.
        var difference = UndoLog.MarkOfDifference(end.Loss != "" ? end.Loss : end.IsLossy ? "a part of it cannot be read back." : end.Difference);
        await Services.Payloads.AddAsync(_history.TaskId, _history.NameOf(UndoLog.SlotOfRun(run.Id)), difference, time.Token);
    }

    /// <summary>A node learns of a cancel only when it renews its leases, so it asks whether the step has finished in time.</summary>
    private async Task MarkIfLateAsync(Run run)
    {
        using var time = new CancellationTokenSource(LateWriteTimeout);
        if (IsStopped || _history.CancellationToken.IsCancellationRequested || !await IsUndecidedAsync(time.Token))
            await Services.Payloads.AddAsync(_history.TaskId, _history.NameOf(UndoLog.SlotOfRun(run.Id)), UndoLog.Late, time.Token);
    }

    private void CancelWhenStepsHaveEnded()
    {
        lock (_history.Lock)
            if (Ending.Any()) return;
        _history.CancelAttempt();
    }

    /// <summary>A request that is cancelled may have had its effect, so steps get time to finish first.</summary>
    private void CancelAfterGrace()
    {
        if (_timers.Count > 0) return;

        // A test network skips to the timers of an attempt, but its clock stands still while a step waits for its token alone.
        var caller = WaitObserver.Current;
        WaitObserver.Current = _history.Observer as WaitObserver;
        foreach (var clock in ((TimeProvider[])[Services.Clock, TimeProvider.System]).Distinct())
            _timers.Add(clock.CreateTimer(_ => _history.CancelAttempt(), null, Services.Times.StopGrace, Timeout.InfiniteTimeSpan));
        WaitObserver.Current = caller;
    }

    private AttemptPause Postponement(string reason, TimeSpan delay) =>
        new(Services.Clock.GetUtcNow() + delay, new AttemptResult { Problem = new Problem(TaskPostponedException.Code, reason) });

    /// <summary>One run of a step, until its end is stored.</summary>
    private sealed record Run(string Id)
    {
        public bool HasEnded { get; set; }

        public TaskCompletionSource Stored { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
