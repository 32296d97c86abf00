using AgentNet.History.Operations;
using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Tasks;

namespace AgentNet.History;

/// <summary>
/// Makes sure that work with an undo is known before it begins, and that its outcome is stored even if its attempt has ended. An attempt has one from
/// its first undo on.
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

    public UndoRecorder(TaskHistory history, UndoLog log)
    {
        _history = history;
        _named = [.. log.All.Select(work => work.Operation.Number)];
        _isKnown = history.Run.Undo is { Pool: not "" };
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
        if (operation.Undo is null) return true;

        lock (_history.Lock)
        {
            _live.Add(operation);
            if (!_named.Add(record.Number) && !isNew) return true;
            if (!_history.End.IsRunning || operation.Scope.IsWithdrawn) return false;

            var id = Guid.NewGuid().ToString("n");
            var entry = isNew ? new UndoEntry { Run = new UndoableRun { Operation = record.Number, Id = id } } : new UndoEntry { Named = record.Number };
            _history.Recorder.Append(new HistoryEntry { Undo = entry });
            if (isNew && operation is StepOperation step) _running[step] = new Run(id);
        }

        if (await _history.WriteAsync()) return true;

        if (operation is StepOperation unstarted) NoteEnd(unstarted, outcome: null);
        return false;
    }

    /// <summary>Stores how a step has ended if the history has not.</summary>
    /// <param name="outcome">Null if the step has not run.</param>
    public void NoteEnd(StepOperation step, Outcome? outcome)
    {
        var isCancelled = outcome?.Error is { } error && _history.CancellationToken.IsCancellationRequested
            && TaskHistory.CausesOf(error).Any(cause => cause is OperationCanceledException);

        // A step that still has operations may have caught their end, and made up its outcome.
        if (step.IsWorking) End(step, outcome, isCancelled);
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

    /// <summary>Leaves the code where it is, and cancels the attempt once its steps with an undo have ended.</summary>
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

    /// <summary>Waits for the steps with an undo that are still running, so that no later attempt has to run them again.</summary>
    /// <param name="unwanted">Cancelled when the coordinator no longer waits for this attempt.</param>
    public async Task FinishAsync(CancellationToken unwanted)
    {
        Task stored;
        lock (_history.Lock)
        {
            IsFinished = true;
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

            var effect = new BeginEffect { TaskId = _history.TaskId, Pool = _history.Pool };
            if ((await Retry.WhileUnavailableAsync(() => Services.Tasks.AskAsync<EffectAllowed>(effect, token), token)).IsAllowed) return _isKnown = true;

            Stop();
        }
        catch (Exception error)
        {
            _history.Break(error);
        }

        return false;
    }

    private void End(StepOperation step, Outcome? outcome, bool isUnfinished)
    {
        Run? run;
        lock (_history.Lock)
        {
            if (!_running.TryGetValue(step, out run) || run.HasEnded) return;
            run.HasEnded = true;
        }

        _history.Pump.RunInBackground(async () =>
        {
            try
            {
                await StoreAsync(step, run, outcome, isUnfinished);
            }
            catch (Exception error)
            {
                Services.Logger.LogWarning(
                    error, "The end of step {Step} of task {TaskId} was not stored. It runs again before it is undone.", step.Begun.Name, _history.TaskId);
            }

            lock (_history.Lock) _running.Remove(step);
            run.Stored.SetResult();
            if (IsStopped) CancelWhenStepsHaveEnded();
        });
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

    /// <summary>One run of a step with an undo, until its end is stored.</summary>
    private sealed record Run(string Id)
    {
        public bool HasEnded { get; set; }

        public TaskCompletionSource Stored { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
