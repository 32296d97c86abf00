using AgentNet.Durable.Operations;
using AgentNet.Durable.Recording;
using AgentNet.Durable.Warnings;
using AgentNet.Messages;

namespace AgentNet.Durable.Undo;

/// <summary>
/// Runs the undos of a task, the last one first. Each is a step in a history of their own, so it runs once and may use calls, steps and waits.
/// </summary>
internal sealed class UndoRunner
{
    /// <summary>Begins the reason of a hold that `agentnet retry ID --reuse` ends.</summary>
    public const string ReuseAdvice = "If the code can work with the stored copy, add --reuse to the retry.";

    private readonly UndoLog _log;
    private readonly List<Undoable> _plan;
    private IUndoObserver? _observer;
    private (StepOperation Again, RecordedOperation Interrupted)? _finishing;

    private UndoRunner(TaskHistories services, RunAttempt run, StoredHistory stored, uint version, CancellationToken cancellationToken)
    {
        _log = stored.UndoLog;
        _plan = _log.Plan(run.Task.TakesBack ? TaskState.Cancelled : run.Undo.Ending.State);
        var round = new HistoryEntry { Round = new RoundBegun { Number = UndoLog.Round } };
        var undos = new StoredHistory([round, .. stored.UndoEntries!], stored.Values, stored.NextRow) { Defaults = stored.Defaults };
        History = new TaskHistory(services, run, undos, version, cancellationToken) { Undoer = this };
        Finder = new UndoFinder(History, stored, _plan.FindAll(work => work is { IsDue: true, SubTaskId: null }), version);
    }

    public TaskHistory History { get; }

    public UndoFinder Finder { get; }

    /// <summary>Whether an undo has ended in this attempt.</summary>
    public bool HasUndone { get; private set; }

    /// <summary>Opens the history of the undos. Its first row keeps earlier attempts from storing more, and so from beginning work with an undo.</summary>
    public static async Task<TaskHistory> OpenAsync(TaskHistories services, RunAttempt run, uint version, CancellationToken cancellationToken)
    {
        while (true)
        {
            var stored = await services.ReadOrInheritAsync(run.Task, cancellationToken);
            if (stored.UndoEntries is not null) return new UndoRunner(services, run, stored, version, cancellationToken).History;

            var begun = new HistoryEntry { Undo = new UndoEntry { BegunAt = services.Clock.GetUtcNow().ToUnixTimeMilliseconds() } };
            var shared = await SharedUndos.FindAsync(services, run.Task, stored, cancellationToken);
            var row = new HistoryRow { Entries = { shared, begun } }.With(stored.Defaults);
            await services.Store.AppendAsync(run.Task.Id, stored.NextRow, row, [], cancellationToken);
        }
    }

    /// <summary>Runs the undos that the <see cref="Finder"/> has found.</summary>
    /// <exception cref="TaskSleepsException">An undo sleeps.</exception>
    public Task RunAsync(IUndoObserver? observer)
    {
        _observer = observer;
        observer?.Begin();
        History.Observer?.Opened(History);
        return History.RunMethodAsync(async () =>
        {
            if (History.Run.Undo.Ending.State != TaskState.Completed) WarnOfStepsThatStay();
            foreach (var work in _plan) await RunStepAsync(work);
            return true;
        });
    }

    /// <summary>Returns the step of the method that this one finishes, or null.</summary>
    public RecordedOperation? FindInterrupted(StepOperation? step) => _finishing is var (again, interrupted) && step == again ? interrupted : null;

    /// <summary>Returns the time or id that an interrupted step got at this point. The other side may know it as an idempotency key.</summary>
    public string? TakeValue(string name, StepOperation? step)
    {
        if (FindInterrupted(step) is not { } interrupted) return null;

        var value = new OperationBegun { Kind = OperationKind.Value, Name = name, Parent = interrupted.Number };
        lock (Finder.History.Lock) return Finder.History.Replay.TakeValue(value);
    }

    /// <summary>The coordinator does the same for sub-tasks. Correct code gets these warnings too, so they fail no crash test.</summary>
    private void WarnOfStepsThatStay()
    {
        foreach (var step in _log.FindStaying())
        {
            var problem = Problem.OfWorkWithoutUndo(step.Begun.Name, step.IsCompleted);
            lock (History.Lock) History.Warnings.Report(new CodeWarning(problem.Code, step.Begun.Name, problem.Message), isCertain: false);
        }
    }

    private async Task RunStepAsync(Undoable work)
    {
        UndoResult result;
        try
        {
            result = (UndoResult)(await History.RunAsync(new NamedStep<UndoResult>(work.Step, () => UndoAsync(work), isOnce: true)))!;
        }
        catch (Exception error) when (error is not (TaskSleepsException or TaskPostponedException) && !History.CancellationToken.IsCancellationRequested)
        {
            var cause = Problem.Of(error);
            var failure = new Problem(Problem.UndoFailed, $"The undo of '{work.Name}' has failed: {cause.Message}")
            {
                Attached = new ProblemReason { MayReuse = cause.Reason.MayReuse },
            };
            throw error is PermanentTaskException ? PermanentTaskException.Of(failure, error) : new AgentNetException(failure, error);
        }

        if (work.Result is not null) return;

        HasUndone = true;
        if (result.Note == UndoResult.Unfinished) History.Advise(Unfinished(work.Name));
        if (result.Note != UndoResult.Undone) return;

        var step = TaskStep.OfUndo($"{work.Operation.Number}", result.Details ?? $"'{work.Name}' is undone.", History.Now);
        await History.Services.Tasks.RecordAsync(History.Run.Attempt, step, History.CancellationToken);
        for (var outer = work.Operation.Parent; outer is not null && _observer is not null; outer = outer.Parent)
            await _observer.UndoneInAsync(outer.Begun.Name);
    }

    private async Task<UndoResult> UndoAsync(Undoable work)
    {
        if (work.State == Undoable.Work.Unfinished) return new UndoResult(UndoResult.Unfinished);

        if (work.SubTaskId is not null) return await TakeBackAsync(work.SubTaskId);

        var operation = Finder.Get(work);
        var outcome = operation switch
        {
            CallOperation call => await call.FindCompletedAsync(),
            StepOperation step when work.State == Undoable.Work.Interrupted => await FinishAsync(step),
            _ => await operation.RecallAsync(work.Operation.End is { Failure: null } end ? end : new OperationEnded()),
        };
        if (outcome is null) return new UndoResult(UndoResult.NotNeeded);
        if (outcome.IsMismatch) throw new PermanentTaskException(Problem.UndoFailed, outcome.Warning!.Message);
        if (outcome.Error is { } unreadable) throw new PermanentTaskException(Problem.UndoFailed, unreadable.Message, unreadable);

        if (_log.FindDifference(work.Operation) is { } difference)
            CheckCopy(CodeWarnings.ResultDiffers(work.Name, difference), holds: History.Holds && History.Options.Tasks.HoldChangedValues);
        if (outcome.Warning is { } loss) CheckCopy(loss, History.Holds);

        await operation.Undo!(outcome.Value);
        return new UndoResult(UndoResult.Undone, (operation as CallOperation)?.SubTaskId ?? "");
    }

    private async Task<UndoResult> TakeBackAsync(string id)
    {
        var subTask = await History.Services.FindAsync(id, History.CancellationToken)
            ?? throw new PermanentTaskException(Problem.UndoFailed, $"Its task '{id}' was deleted. Undo its work by hand.");
        var done = await SharedUndos.TakeBackAsync(History, subTask);
        if (_observer is not null) await _observer.TakenBackAsync(subTask, done.Request.Id);

        var details = string.Join(' ', done.Steps.Where(step => TaskStep.IsUndone(step.Name)).Select(step => step.What));
        return new UndoResult(UndoResult.Undone, id) { Details = details == "" ? null : details };
    }

    /// <summary>An undo that gets a changed copy of its result may do nothing, and would count as done.</summary>
    private void CheckCopy(CodeWarning change, bool holds)
    {
        if (holds && !History.IsAccepted(change))
            throw new PermanentTaskException(Problem.UndoFailed, $"{ReuseAdvice} {change.Message}") { Reason = new() { MayReuse = true } };

        History.Advise(change);
    }

    /// <summary>Runs a step again whose process has died, as any later attempt would. Returns null if it is refused for good.</summary>
    private async Task<Outcome?> FinishAsync(StepOperation step)
    {
        try
        {
            var again = step.Repeat($".finish {step.Record!.Number}");
            _finishing = (again, step.Record);
            return Outcome.Of(await History.RunAsync(again));
        }
        catch (PermanentTaskException)
        {
            return null;
        }
    }

    private static CodeWarning Unfinished(string step) => new(
        "undo-uncertain",
        step,
        $"The step '{step}' was stopped before it had a result, so it is not undone. Check whether it has had its effect. "
        + "Give each effect a step of its own, and pass no cancellation token to a request that must be undone.");
}
