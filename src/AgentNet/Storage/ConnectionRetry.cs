using AgentNet.Common;
using AgentNet.Storage.Postgres;
using LinqToDB.Data.RetryPolicy;
using Microsoft.Extensions.Logging.Abstractions;
using Npgsql;

namespace AgentNet.Storage;

/// <summary>Repeats a query if PostgreSQL or its pooler has no free connection. The query has not run by then, so it is safe to repeat.</summary>
internal sealed class ConnectionRetry(ILogger log, PostgresConnector? connector = null) : IRetryPolicy
{
    // Less than the 10 s that Akka.Persistence waits.
    private static readonly TimeSpan RetryTimeout = TimeSpan.FromSeconds(8);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan WarningInterval = TimeSpan.FromSeconds(10);

    private long _warnedAt = -(long)WarningInterval.TotalMilliseconds;

    public static ConnectionRetry Silent { get; } = new(NullLogger.Instance);

    public void Execute(Action operation) => Execute(() =>
    {
        operation();
        return true;
    });

    public TResult Execute<TResult>(Func<TResult> operation)
    {
        for (var begin = Environment.TickCount64; ; Thread.Sleep(RetryDelay))
        {
            try
            {
                return operation();
            }
            catch (PostgresException full) when (MayRepeat(full, begin))
            {
                Warn();
            }
        }
    }

    /// <summary>Opens a connection. Queries have a result, and use the other overload.</summary>
    public Task ExecuteAsync(Func<CancellationToken, Task> operation, CancellationToken cancellationToken = default) => ExecuteAsync(
        async stop =>
        {
            await (connector?.OpenAsync(operation, stop) ?? operation(stop));
            return true;
        },
        cancellationToken);

    public Task<TResult> ExecuteAsync<TResult>(Func<CancellationToken, Task<TResult>> operation, CancellationToken cancellationToken = default)
    {
        var begin = Environment.TickCount64;
        return Retry.WhileAsync(() => operation(cancellationToken), failure => WarnIfRepeated(failure, begin), RetryDelay, cancellationToken);
    }

    private bool WarnIfRepeated(Exception failure, long begin)
    {
        if (failure is not PostgresException full || !MayRepeat(full, begin)) return false;

        Warn();
        return true;
    }

    private static bool MayRepeat(PostgresException failure, long begin) =>
        (failure.SqlState == PostgresErrorCodes.TooManyConnections || PostgresPooler.IsFull(failure))
        && Environment.TickCount64 - begin < RetryTimeout.TotalMilliseconds;

    private void Warn()
    {
        var (now, last) = (Environment.TickCount64, Interlocked.Read(ref _warnedAt));
        if (now - last < WarningInterval.TotalMilliseconds || Interlocked.CompareExchange(ref _warnedAt, now, last) != last) return;

        log.LogWarning(
            "PostgreSQL has no connection left for this node, which tries again. Raise max_connections in postgresql.conf or the limit of the pooler, "
            + "or set a lower 'Maximum Pool Size' in AgentNet:Database.");
    }
}
