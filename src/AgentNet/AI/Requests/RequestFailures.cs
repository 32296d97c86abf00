using AgentNet.AI.Inspection;
using AgentNet.Durable;
using AgentNet.Durable.Operations;

namespace AgentNet.AI.Requests;

/// <summary>
/// Stores each failure of a request from the program's own code as a failed step. So it follows the rules of steps: one that the code has caught
/// comes again in a replay, and one that has ended the attempt is tried again.
/// </summary>
internal sealed class RequestFailures(TaskContext context, string request)
{
    private readonly TaskHistory _history = context.TaskHistory;
    private readonly string _step = request + ListedStep.FailureSuffix;
    private readonly long _begunAt = context.TaskHistory.Services.Stopwatch.GetTimestamp();
    private readonly List<Operation> _steps = [];
    private bool _isSent;

    /// <summary>Throws a failure that stays.</summary>
    public async Task RepeatAsync()
    {
        while (_history.Expects(_step)) await RunAsync(() => Task.FromResult(true));
        _isSent = true;
    }

    public async Task AddAsync(Exception error)
    {
        if (!_isSent || error is TaskSleepsException or TaskPostponedException || context.HasEnded || context.CancellationToken.IsCancellationRequested) return;

        await RunAsync(() => Task.FromException<bool>(error)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>A failure that is tried again ends as a step with a result. That is progress only once the request has its answer.</summary>
    public void NoteAnswer() => _steps.ForEach(step => step.IsProgress = true);

    private Task RunAsync(Func<Task<bool>> work)
    {
        var step = new NamedStep<bool>(_step, work, isOnce: false) { IsProgress = false, IsLogged = false };
        _steps.Add(step);
        var outcome = _history.RunAsync(step);

        // Requests that have failed side by side are all tried again, although Task.WhenAll throws only one failure.
        step.BegunAt = _begunAt;
        return outcome;
    }
}
