using System.Data.Common;
using System.Diagnostics;

namespace AgentNet.Joining;

/// <summary>Measures the query with which a node checks its membership each second, so that judging its store costs no query of its own.</summary>
internal sealed class StoreProbe
{
    private volatile Reading _last = new(TimeSpan.Zero, Failure: null);
    private long _beganAt;

    /// <summary>The duration of the last query, or of the running one if that is longer already.</summary>
    public TimeSpan Latency => Volatile.Read(ref _beganAt) is not 0 and var began && Stopwatch.GetElapsedTime(began) is var age && age > _last.Duration
        ? age
        : _last.Duration;

    public DbException? Failure => _last.Failure;

    public async Task<T> MeasureAsync<T>(Func<Task<T>> query)
    {
        DbException? failure = null;
        Volatile.Write(ref _beganAt, Stopwatch.GetTimestamp());
        try
        {
            return await query();
        }
        catch (DbException error)
        {
            failure = error;
            throw;
        }
        finally
        {
            _last = new Reading(Stopwatch.GetElapsedTime(Interlocked.Exchange(ref _beganAt, 0)), failure);
        }
    }

    private sealed record Reading(TimeSpan Duration, DbException? Failure);
}
