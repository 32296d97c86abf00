using System.Collections.Concurrent;

namespace AgentNet.Tasks.Callers;

/// <summary>Code on this node that waits for its task, and lends its own context to the attempts for that long.</summary>
internal abstract class WaitingCaller
{
    private readonly SynchronizationContext? _home = SynchronizationContext.Current;
    private readonly CancellationTokenSource _stop = new();
    private readonly ConcurrentDictionary<Task, bool> _running = [];

    /// <summary>The ambient values of the caller.</summary>
    public ExecutionContext? Flow { get; } = ExecutionContext.Capture();

    /// <summary>Whether the call has returned, so that its request and services may be gone.</summary>
    public bool HasLeft { get; set; }

    /// <summary>The last exception of the program or its model, which the caller gets if the task fails.</summary>
    public Exception? Failure { get; set; }

    /// <summary>The exceptions of tools, by the ids of their calls.</summary>
    public ConcurrentDictionary<string, Exception> ToolFailures { get; } = [];

    /// <summary>Ends with the tools that are running now.</summary>
    public Task RunningTools => Task.WhenAll(_running.Keys);

    protected bool IsStopped => _stop.IsCancellationRequested;

    /// <summary>Cancels the running tools, and begins no other one. The attempt learns only later that its task is cancelled.</summary>
    public void Stop() => _ = _stop.CancelAsync();

    /// <summary>Runs a tool in the synchronization context of the caller, such as that of a Blazor component.</summary>
    public async Task<object?> RunToolAsync(Func<CancellationToken, ValueTask<object?>> tool, CancellationToken cancellationToken)
    {
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _stop.Token);
        _running[ended.Task] = true;
        try
        {
            return await PostAsync(BeginAsync).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        }
        catch (OperationCanceledException) when (IsStopped)
        {
            // The model must not take this for a failure of the tool, and go on.
            ended.SetResult();
            await Task.Delay(Timeout.InfiniteTimeSpan, cancellationToken);
            throw;
        }
        finally
        {
            ended.TrySetResult();
            _running.TryRemove(ended.Task, out _);
        }

        async Task<object?> BeginAsync()
        {
            _stop.Token.ThrowIfCancellationRequested();
            return HasLeft
                ? throw new TaskPostponedException(TimeSpan.Zero, "The caller has left. The task continues without its services.")
                : await tool(either.Token);
        }
    }

    private Task<object?> PostAsync(Func<Task<object?>> begin)
    {
        if (_home is null || _home == SynchronizationContext.Current) return begin();

        var begun = new TaskCompletionSource<Task<object?>>();
        var flow = ExecutionContext.Capture()!;
        _home.Post(_ => ExecutionContext.Run(flow, _ => begun.SetResult(begin()), null), null);
        return begun.Task.Unwrap();
    }
}
