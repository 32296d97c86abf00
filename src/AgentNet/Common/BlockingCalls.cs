namespace AgentNet.Common;

/// <summary>Keeps synchronous methods of agents from blocking the thread pool, which the node shares with its application.</summary>
internal static class BlockingCalls
{
    // Most such methods return at once, and a thread of their own would cost more than they do.
    private const int MaxOnPool = 16;
    private const int MaxThreads = 256;

    private static readonly SemaphoreSlim Threads = new(MaxThreads);
    private static int _onPool;

    /// <param name="call">Runs the method before it returns.</param>
    /// <param name="mayQueue">False for a method that may wait for others, which would then wait for its thread.</param>
    public static ValueTask<object?> RunAsync(Func<ValueTask<object?>> call, bool mayQueue, CancellationToken cancellationToken)
    {
        try
        {
            if (Interlocked.Increment(ref _onPool) <= MaxOnPool) return call();
        }
        finally
        {
            Interlocked.Decrement(ref _onPool);
        }

        return new(RunOnThreadAsync(call, mayQueue, cancellationToken));
    }

    private static async Task<object?> RunOnThreadAsync(Func<ValueTask<object?>> call, bool mayQueue, CancellationToken cancellationToken)
    {
        if (mayQueue) await Threads.WaitAsync(cancellationToken);
        try
        {
            return await Task.Factory.StartNew(() => call().AsTask(), cancellationToken, TaskCreationOptions.LongRunning, TaskScheduler.Default)
                .Unwrap().ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        }
        finally
        {
            if (mayQueue) Threads.Release();
        }
    }
}
