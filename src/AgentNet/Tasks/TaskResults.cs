using AgentNet.Messages;

namespace AgentNet.Tasks;

/// <summary>The newest results of tasks, on every node, and the requests that wait for others. The <see cref="TaskFeed"/> adds the results.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class TaskResults(TimeProvider clock)
{
    private const int ResultsToKeep = 25_000;
    private const int ResultBytesToKeep = 16 << 20;

    private static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(50);

    private readonly Lock _lock = new();
    private readonly RecentMessages<TaskEnded> _results = new(TaskEnded.Parser, ResultsToKeep, ResultBytesToKeep);
    private readonly Dictionary<string, List<Waiter>> _waiting = [];
    private ITimer? _timer;
    private long _nextEnd = long.MaxValue;

    /// <summary>The attempts that wait for signals instead of results. The same feed informs them.</summary>
    internal SignalListeners SignalListeners { get; } = new();

    private long Now => (long)clock.GetElapsedTime(0).TotalMilliseconds;

    /// <summary>Waits for the end of a task. Returns null after the time, or if this node may have missed the end: then ask the coordinator or the store.</summary>
    internal Task<TaskEnded?> WaitAsync(string taskId, TimeSpan atMost, CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            if (_results.Find(taskId) is { } result) return Task.FromResult<TaskEnded?>(result);

            var waiter = new Waiter(Now + (long)atMost.TotalMilliseconds);
            if (_waiting.TryGetValue(taskId, out var others)) others.Add(waiter);
            else _waiting.Add(taskId, [waiter]);

            // One timer is enough for all requests.
            _nextEnd = Math.Min(_nextEnd, waiter.Until);
            _timer ??= clock.CreateTimer(_ => EndLate(), null, TickInterval, TickInterval);
            WaitObserver.Report(waiter.Task);
            return cancellationToken.CanBeCanceled ? waiter.Task.WaitAsync(cancellationToken) : waiter.Task;
        }
    }

    internal void Add(string taskId, TaskEnded result)
    {
        List<Waiter>? waiters;
        lock (_lock)
        {
            _results.Add(taskId, result);
            if (!_waiting.Remove(taskId, out waiters)) return;
        }

        // Not in the lock, for which each of these requests may ask next.
        foreach (var waiter in waiters) waiter.SetResult(result);
    }

    /// <summary>Removes the content of results, and keeps how the tasks ended.</summary>
    internal void Erase(IEnumerable<string> taskIds)
    {
        lock (_lock)
        {
            foreach (var id in taskIds)
                if (_results.Find(id) is { } result) _results.Add(id, new TaskEnded(result) { Result = null, Problem = null });
        }
    }

    /// <summary>Ends all waits, because this node has missed results.</summary>
    internal void Miss() => EndUntil(long.MaxValue);

    private void EndLate()
    {
        // Most requests have their result long before their time is over.
        if (Now is var now && now >= Interlocked.Read(ref _nextEnd)) EndUntil(now);
    }

    private void EndUntil(long time)
    {
        lock (_lock)
        {
            _nextEnd = long.MaxValue;
            foreach (var (taskId, waiters) in _waiting)
            {
                foreach (var waiter in waiters)
                {
                    if (waiter.Until <= time) waiter.SetResult(null);
                    else _nextEnd = Math.Min(_nextEnd, waiter.Until);
                }

                waiters.RemoveAll(waiter => waiter.Task.IsCompleted);
                if (waiters.Count == 0) _waiting.Remove(taskId);
            }

            if (_waiting.Count > 0) return;
            _timer?.Dispose();
            _timer = null;
        }
    }

    private sealed class Waiter(long until) : TaskCompletionSource<TaskEnded?>(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        public long Until => until;
    }
}
