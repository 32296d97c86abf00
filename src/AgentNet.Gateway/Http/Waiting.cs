namespace AgentNet.Gateway.Http;

/// <summary>Delays an answer until something has happened or the time is over. The work itself continues in any case.</summary>
internal static class Waiting
{
    public static Task ForAsync(HttpContext http, TimeSpan? time, Func<CancellationToken, Task> happening) =>
        ForAsync(time, happening, http.RequestServices.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping, http.RequestAborted);

    public static async Task ForAsync(TimeSpan? time, Func<CancellationToken, Task> happening, CancellationToken stopping, CancellationToken cancellationToken)
    {
        if (time is null) return;

        // A stopping node answers at once, since it leaves the cluster only when all requests are answered.
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, stopping);
        limit.CancelAfter(time.Value);
        try
        {
            await happening(limit.Token);

            // Stops waits that are no longer needed, such as those for the other tasks of a batch.
            await limit.CancelAsync();
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested)
        {
            cancellationToken.ThrowIfCancellationRequested();
        }
    }
}
