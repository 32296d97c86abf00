using System.Data.Common;

namespace AgentNet.Common;

/// <summary>Repeats requests that have failed for a reason that passes.</summary>
internal static class Retry
{
    private static readonly TimeSpan UnavailableDelay = TimeSpan.FromSeconds(2);

    /// <inheritdoc cref="WhileUnavailableAsync{T}"/>
    public static Task WhileUnavailableAsync(Func<Task> request, CancellationToken cancellationToken) => WhileUnavailableAsync(
        async () =>
        {
            await request();
            return true;
        },
        cancellationToken);

    /// <summary>Repeats a request of running work while the coordinator moves or the database is unavailable, so that the work does not fail.</summary>
    public static Task<T> WhileUnavailableAsync<T>(Func<Task<T>> request, CancellationToken cancellationToken) =>
        WhileAsync(request, IsUnavailable, UnavailableDelay, cancellationToken);

    /// <summary>Repeats a request until it succeeds, or fails with an error that <paramref name="isTransient"/> does not accept.</summary>
    public static async Task<T> WhileAsync<T>(Func<Task<T>> request, Func<Exception, bool> isTransient, TimeSpan delay, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                return await request();
            }
            catch (Exception failure) when (isTransient(failure))
            {
                await Task.Delay(delay, cancellationToken);
            }
        }
    }

    /// <summary>Whether the same request may succeed in a moment.</summary>
    public static bool IsUnavailable(Exception failure) => failure is DbException or AgentNetException
    {
        Code: "coordinator-unavailable" or "coordinator-timeout" or "queue-full" or "tenant-full" or "store-behind",
    };

    /// <summary>Whether the same request may succeed later, also after the wait that a rate limit asks for.</summary>
    public static bool IsTemporary(Exception failure) => IsUnavailable(failure) || failure is AgentNetException { Code: "rate-limited" };
}
