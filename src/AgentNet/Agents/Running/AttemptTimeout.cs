using System.Data.Common;
using AgentNet.Tasks;

namespace AgentNet.Agents.Running;

/// <summary>Cancels an attempt that takes too long. The coordinator knows which of its time does not count.</summary>
internal sealed class AttemptTimeout : IDisposable
{
    private static readonly TimeSpan MaxTimeout = TimeSpan.FromDays(49);   // the limit of a timer
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    private readonly long _startedAt;
    private readonly string _taskId;
    private readonly TimeSpan _limit;
    private readonly TaskClient _tasks;
    private readonly CancellationTokenSource _end;
    private readonly TimeProvider _clock;
    private readonly ITimer _timer;

    public AttemptTimeout(string taskId, TimeSpan limit, TaskClient tasks, TimeProvider clock, CancellationToken cancellationToken)
    {
        _taskId = taskId;
        _limit = limit < MaxTimeout ? limit : MaxTimeout;
        _tasks = tasks;
        _clock = clock;
        _startedAt = clock.GetTimestamp();
        _end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        _timer = clock.CreateTimer(static timeout => _ = ((AttemptTimeout)timeout!).LookAsync(), this, _limit, Timeout.InfiniteTimeSpan);
    }

    public CancellationToken End => _end.Token;

    /// <summary>Cancels the attempt now, unless it has ended.</summary>
    public async Task CancelAsync()
    {
        try
        {
            await _end.CancelAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        catch (ObjectDisposedException)
        {
            // The attempt has ended meanwhile.
        }
    }

    public void Dispose()
    {
        _timer.Dispose();
        _end.Dispose();
    }

    private async Task LookAsync()
    {
        try
        {
            var left = await GetTimeLeftAsync();
            if (left > TimeSpan.Zero) _timer.Change(left, Timeout.InfiniteTimeSpan);
            else await _end.CancelAsync();
        }
        catch (Exception ended) when (ended is ObjectDisposedException or OperationCanceledException)
        {
            // The attempt has ended meanwhile.
        }
    }

    private async Task<TimeSpan> GetTimeLeftAsync()
    {
        try
        {
            var task = await _tasks.GetAsync(_taskId, End);
            var uncounted = task.UncountedTimeUntil(_clock.GetUtcNow().ToUnixTimeMilliseconds());
            var left = _limit + TimeSpan.FromMilliseconds(uncounted) - _clock.GetElapsedTime(_startedAt);
            return task.IsTimeoutStopped && left < PollInterval ? PollInterval : left;
        }
        catch (Exception unknown) when (unknown is DbException or AgentNetException)
        {
            // The coordinator is moving, or the database is away. The attempt could not report its end now anyway.
            return PollInterval;
        }
    }
}
