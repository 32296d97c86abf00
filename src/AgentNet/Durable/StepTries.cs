using AgentNet.Durable.Operations;
using AgentNet.Durable.Recording;
using AgentNet.Durable.Replay;
using AgentNet.Durable.Scheduling;
using AgentNet.Durable.Warnings;
using AgentNet.Messages;
using AgentNet.Tenants;

namespace AgentNet.Durable;

/// <summary>
/// Retries the work of the step that runs on this thread. Each retry begins with a delay inside the step, so the history counts the retries, and a long
/// backoff lets the task sleep.
/// </summary>
internal sealed class StepTries(TaskHistory history, StepOptions options)
{
    private readonly CodeScope _scope = CodeScope.Current!;

    // Each try gets the same times and ids, which the other side may use as idempotency keys.
    private readonly Dictionary<(string Name, int Count), string> _values = [];
    private readonly Dictionary<string, int> _valueCounts = [];

    /// <summary>Whether the step has failed, and its options allow no further try.</summary>
    public bool HasGivenUp { get; private set; }

    private string Step => _scope.Step!.Begun.Name;

    /// <summary>Marks the delays of this task. One that continues a failed task inherits that task's delays, and has all retries again.</summary>
    private string Generation => $"{history.Run.Task.RetryOf.Count}";

    public static async Task<T> RunWithoutHistoryAsync<T>(Func<Task<T>> work, StepOptions options, CancellationToken cancellationToken)
    {
        for (var retries = 0; ; retries++)
        {
            try
            {
                return await work();
            }
            catch (Exception error) when (IsFailure(error, cancellationToken) && options.AllowsRetry(error, retries))
            {
                await Task.Delay(options.DelayBefore(retries + 1), TimeProvider.System, cancellationToken);
            }
        }
    }

    public async Task<T> RunAsync<T>(Func<Task<T>> work)
    {
        _scope.Tries = this;
        var retries = 0;
        for (var number = 1; ; number++)
        {
            var (name, delay) = ($"{Step} retry {number}", options.DelayBefore(retries + 1));
            var known = FindDelay(name);
            if (known is null)
            {
                var begunBefore = _scope.BegunCount;
                try
                {
                    return await work();
                }
                catch (Exception error) when (IsFailure(error, history.CancellationToken))
                {
                    if (!MayRetry(error, retries, hasOperations: _scope.BegunCount > begunBefore)) throw;

                    history.Services.Logger.LogWarning(
                        error, "The step '{Step}' of task {TaskId} failed. Retry {Retry} of {MaxRetries} begins in {Delay:0.###} s. (user {Person})",
                        Step, history.TaskId, retries + 1, options.MaxRetries, delay.TotalSeconds, Tenant.LoggedPerson);
                }
            }

            if (known is null || known.Begun.Value == Generation) retries++;
            await WaitAsync(name, delay);
        }
    }

    /// <summary>Returns the value that an earlier try got at this point, or else a new one. Used under the lock of the history.</summary>
    public string GetValue(string name, Func<string> getNew)
    {
        var place = (name, _valueCounts[name] = _valueCounts.GetValueOrDefault(name) + 1);
        return _values.TryGetValue(place, out var known) ? known : _values[place] = getNew();
    }

    private static bool IsFailure(Exception error, CancellationToken cancellationToken) =>
        !cancellationToken.IsCancellationRequested && error is not (TaskSleepsException or TaskPostponedException or TaskDeclinedException);

    private bool MayRetry(Exception error, int retries, bool hasOperations)
    {
        HasGivenUp = !options.AllowsRetry(error, retries);

        // Another try would make the calls and steps of this one again. The task's next attempt finds them in the history.
        if (hasOperations && !HasGivenUp) history.Advise(FailureWarnings.StepNotRetried(Step));
        return !HasGivenUp && !hasOperations;
    }

    private RecordedOperation? FindDelay(string name)
    {
        var key = OperationKey.Of(new OperationBegun { Kind = OperationKind.Delay, Name = name, Parent = _scope.StepNumber });
        lock (history.Lock) return history.Replay.FindUnmatched(key).FirstOrDefault();
    }

    private async Task WaitAsync(string name, TimeSpan time)
    {
        var delay = new DelayOperation(time, name, history.Services.Clock.GetUtcNow());
        delay.Begun.Value = Generation;
        await history.RunAsync(delay);

        // The failed try must be counted in the store before the next one begins.
        if (!await history.WriteAsync()) await history.HaltIfEndedAsync();
        lock (history.Lock) _valueCounts.Clear();
    }
}
