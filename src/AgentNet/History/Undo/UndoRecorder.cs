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
    private readonly Dictionary<StepOperation, (string Id, TaskCompletionSource Stored)> _running = [];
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
    public IEnumerable<CodeScope> AwaitedCode => IsFinished ? WorkingSteps.SelectMany(step => step.Branches) : [];

    private TaskHistories Services => _history.Services;

    /// <summary>A step that waits for its own operations gets no more outcomes, and never ends.</summary>
    private IEnumerable<StepOperation> WorkingSteps => _running.Keys.Where(step => step.IsWorking);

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
            if (isNew && operation is StepOperation step) _running[step] = (id, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        }

        if (await _history.WriteAsync()) return true;

        await EndAsync(operation, outcome: null);
        return false;
    }

    /// <summary>Stores how a step has ended if the history has not.</summary>
    /// <param name="outcome">Null if the step has not run.</param>
    public async Task EndAsync(Operation operation, Outcome? outcome)
    {
        (string Id, TaskCompletionSource Stored) run;
        lock (_history.Lock)
            if (operation is not StepOperation step || !_running.TryGetValue(step, out run)) return;

        _history.Pump.BeginJob();
        try
        {
            await StoreAsync((StepOperation)operation, run.Id, outcome);
        }
        catch (Exception error)
        {
            Services.Logger.LogWarning(
                error, "The end of step {Step} of task {TaskId} was not stored. The step runs again before it is undone.", operation.Begun.Name, _history.TaskId);
        }

        lock (_history.Lock) _running.Remove((StepOperation)operation);
        run.Stored.SetResult();
        _history.Pump.EndJob();
        if (IsStopped) CancelWhenStepsHaveEnded();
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
            var waits = IsStopped || _history.Pause is null;
            stored = Task.WhenAll(WorkingSteps.Where(_ => waits).Select(step => _running[step].Stored.Task));
            if (!stored.IsCompleted) CancelAfterGrace();
        }

        Services.Stoppable.TryRemove(KeyValuePair.Create(_history.TaskId, this));
        await stored.WaitAsync(unwanted).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_history.Lock) _timers.ForEach(timer => timer.Dispose());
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

    private async Task StoreAsync(StepOperation step, string run, Outcome? outcome)
    {
        // The step may have caught the end of one of its own operations, and made up its outcome.
        if (!step.IsWorking) return;

        var isCancelled = outcome?.Error is { } error && _history.CancellationToken.IsCancellationRequested
            && TaskHistory.CausesOf(error).Any(cause => cause is OperationCanceledException);
        if (step.HasEndedNow && !isCancelled)
        {
            await ((Task)_history.Recorder.WriteAsync()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (_history.Recorder.HasWritten(step.EndEntry)) return;
        }

        // A result that an earlier attempt has stored is read, and has no content for the slot.
        if (outcome is { Error: null, SlotContent: null }) return;

        var slot = outcome?.SlotContent is null ? UndoLog.SlotOfRun(run) : step.Record!.Begun.Slot;
        using var time = new CancellationTokenSource(LateWriteTimeout);
        await Services.Payloads.AddAsync(_history.TaskId, _history.NameOf(slot), outcome?.SlotContent ?? (isCancelled ? UndoLog.Cancelled : Failed), time.Token);
    }

    private void CancelWhenStepsHaveEnded()
    {
        lock (_history.Lock)
            if (WorkingSteps.Any()) return;
        _history.CancelAttempt();
    }

    /// <summary>A request that is cancelled may have had its effect, so steps get time to finish first.</summary>
    private void CancelAfterGrace()
    {
        if (_timers.Count > 0) return;

        // The clock of a test network stands still while a step waits for its token alone.
        foreach (var clock in ((TimeProvider[])[Services.Clock, TimeProvider.System]).Distinct())
            _timers.Add(clock.CreateTimer(_ => _history.CancelAttempt(), null, Services.Times.StopGrace, Timeout.InfiniteTimeSpan));
    }

    private AttemptPause Postponement(string reason, TimeSpan delay) =>
        new(Services.Clock.GetUtcNow() + delay, new AttemptResult { Problem = new Problem(TaskPostponedException.Code, reason) });
}
