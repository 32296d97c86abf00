namespace AgentNet.Common;

/// <summary>
/// Answers requests in batches, for a store whose statements cost more than their rows. A request to an idle store is sent at once. Those that arrive
/// meanwhile form the next batch, so no request gets an answer that was read before it was made.
/// </summary>
/// <param name="answer">Returns one result for each request, in their order. If it throws, all requests of the batch fail.</param>
/// <param name="sizeOf">Returns the bytes of a request, if requests can be large.</param>
internal sealed class Batcher<TRequest, TResult>(Func<List<TRequest>, Task<TResult[]>> answer, Func<TRequest, long>? sizeOf = null)
{
    public const int MaxCount = 100;
    public const int MaxBytes = 1 << 20;

    // The next batch begins after this time anyway, so that one that waits for a lock does not stop all tasks of the node.
    private static readonly TimeSpan OvertakeDelay = TimeSpan.FromMilliseconds(25);

    private readonly Lock _lock = new();
    private readonly Queue<Call> _waiting = [];
    private bool _isRunning;

    /// <summary>The most requests in one batch.</summary>
    public int BatchSize { get; init; } = MaxCount;

    /// <param name="cancellationToken">Ends the wait. A request whose batch has begun may still take effect.</param>
    public Task<TResult> SendAsync(TRequest request, CancellationToken cancellationToken)
    {
        var call = new Call(request, cancellationToken);
        lock (_lock)
        {
            _waiting.Enqueue(call);
            if (!_isRunning) ThreadPool.UnsafeQueueUserWorkItem(static batcher => _ = batcher.RunAsync(), this, preferLocal: false);
            _isRunning = true;
        }

        return call.Task.WaitAsync(cancellationToken);
    }

    private async Task RunAsync()
    {
        while (TakeBatch() is { Count: > 0 } batch)
        {
            await AnswerAsync(batch).WaitAsync(OvertakeDelay).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

            // The thread pool first does its other work, which may add more requests.
            await Task.Yield();
        }
    }

    private async Task AnswerAsync(List<Call> batch)
    {
        try
        {
            var results = await answer(batch.ConvertAll(call => call.Request));
            for (var index = 0; index < batch.Count; index++) batch[index].SetResult(results[index]);
        }
        catch (Exception failure)
        {
            foreach (var call in batch.Where(call => !call.Cancellation.IsCancellationRequested)) call.TrySetException(failure);
        }
    }

    private List<Call> TakeBatch()
    {
        List<Call> batch = [];
        lock (_lock)
        {
            for (var bytes = 0L; bytes < MaxBytes && batch.Count < BatchSize && _waiting.TryDequeue(out var call);)
            {
                if (call.Cancellation.IsCancellationRequested) continue;

                batch.Add(call);
                bytes += sizeOf?.Invoke(call.Request) ?? 0;
            }

            _isRunning = batch.Count > 0;
        }

        return batch;
    }

    private sealed class Call(TRequest request, CancellationToken cancellation)
        : TaskCompletionSource<TResult>(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        public TRequest Request => request;

        public CancellationToken Cancellation => cancellation;
    }
}
