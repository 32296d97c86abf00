using AgentNet.Testing.Crashes;

namespace AgentNet.Testing.Runtime;

/// <summary>
/// An attempt or the handling of a message, which knows whether it only waits: for the clock, a signal, a person or other work. Code that awaits
/// anything else, such as a web request, is busy for as long as that takes.
/// </summary>
/// <param name="run">Null for a message.</param>
internal sealed class Work(RunAttempt? run, Timeline timeline, AttemptTrace? trace) : WaitObserver, IHistoryObserver
{
    private readonly Lock _lock = new();
    private readonly List<(Task Task, CodeScope? Scope)> _waits = [];
    private volatile TaskHistory? _history;
    private volatile bool _isTimingOut;

    public RunAttempt? Run => run;

    public AttemptTrace? Trace => trace;

    /// <summary>Ends when the work has; null until it awaits anything.</summary>
    public Task? Running { get; set; }

    public CancellationTokenSource Cancellation { get; } = new();

    public bool IsTimingOut
    {
        get => _isTimingOut;
        set => _isTimingOut = value;
    }

    public TaskHistory? History => _history;

    bool IHistoryObserver.IgnoresHolds => trace?.IgnoresHolds == true;

    public override void Awaits(Task wait)
    {
        lock (_lock) _waits.Add((wait, CodeScope.Current));
    }

    public bool IsWaiting()
    {
        if ((IsTimingOut && _history?.Undos?.IsFinished != true) || Cancellation.IsCancellationRequested) return false;
        return _history is { } history ? history.IsIdle(AreAllWaiting) : AreAllWaiting(new HistoryActivity([(Running, null)], [], Threads: 0));
    }

    void IHistoryObserver.Opened(TaskHistory history)
    {
        _history = history;
        trace?.Round = history.Run.Undo is { HasBegun: true } ? UndoLog.Round : history.Round?.Number ?? 0;
    }

    bool IHistoryObserver.CrashesBefore(Operation? operation)
    {
        if (_history!.Finder is not null) return false;
        if (operation is StepOperation step) timeline.AddStep(run!.Task.Id, step);
        return trace?.CrashesBefore(operation) == true;
    }

    bool IHistoryObserver.CrashesBeforeRequest(string step) => trace?.CrashesAt($"the request '{step}'") == true;

    void IHistoryObserver.Warned(CodeWarning warning) => trace?.Add(warning);

    private bool AreAllWaiting(HistoryActivity activity)
    {
        List<(Task Task, CodeScope? Scope)> waits;
        lock (_lock)
        {
            _waits.RemoveAll(wait => wait.Task.IsCompleted);
            waits = [.. _waits, .. activity.Open.Select(operation => ((Task)operation.Done.Task, (CodeScope?)operation.Scope))];
        }

        var continuations = new Continuations();
        var presumed = waits.Where(wait => continuations.Follow(wait.Task)).Select(wait => wait.Scope).ToList();
        return activity.Threads <= continuations.BlockedThreads
            && activity.Strands.All(strand => continuations.IsWaiting(strand.Running) || IsPresumedWaiting(strand))
            && !waits.Exists(wait => wait.Task.IsCompleted);

        bool IsPresumedWaiting((Task? Running, CodeScope? Code) strand) =>
            strand.Running?.IsCompleted != true && (strand.Code is not null || _history is null) && presumed.Contains(strand.Code);
    }
}
