using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Tasks.Feed;
using AgentNet.Tasks.Waits;

namespace AgentNet.Tasks;

/// <summary>The newest results of tasks, on every node, and the requests that wait for others. The <see cref="TaskFeed"/> or a relay adds them.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class TaskResults(TimeProvider clock)
{
    private const int ResultsToKeep = 25_000;
    private const int ResultBytesToKeep = 16 << 20;

    private static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(50);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, List<Waiter>> _waiting = [];
    private RecentMessages<TaskEnded> _results = CreateResults();
    private volatile RelayClient? _relay;
    private ITimer? _timer;
    private long _lastTurn;
    private long _nextEnd = long.MaxValue;
    private long _rotatedAt;

    /// <summary>How long this node keeps results and events at most.</summary>
    internal TimeSpan Retention { get; init; } = TimeSpan.MaxValue;

    internal long ExpiredBefore => clock.GetUtcNow().ToUnixTimeMilliseconds() - (long)Retention.TotalMilliseconds;

    /// <summary>The attempts that wait for signals instead of results. The same feed informs them.</summary>
    internal SignalListeners SignalListeners { get; } = new();

    /// <summary>The node that follows the coordinator for this one; null if this node does so itself.</summary>
    internal RelayClient? Relay => _relay;

    /// <summary>The newest turn of the coordinator that this node has read; 0 if that is unknown.</summary>
    internal long LastTurn => _relay is null ? Volatile.Read(ref _lastTurn) : 0;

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
            _relay?.AskForResult(taskId);

            // One timer is enough for all requests.
            _nextEnd = Math.Min(_nextEnd, waiter.Until);
            _timer ??= clock.CreateTimer(_ => EndLate(), null, TickInterval, TickInterval);
            WaitObserver.Report(waiter.Task);
            return cancellationToken.CanBeCanceled ? waiter.Task.WaitAsync(cancellationToken) : waiter.Task;
        }
    }

    /// <summary>Adds the results of a turn. A request for a task that falls asleep or has its place again ends too, so that it looks at the task.</summary>
    internal void Read(Turn turn)
    {
        Volatile.Write(ref _lastTurn, turn.Sequence);
        foreach (var happened in turn.Events)
            if (happened is { Ended: not null } or { Slept: not null } or { Started.HasPlaceAgain: true }) Add(happened.TaskId, happened.Ended);
    }

    /// <param name="result">Null if the task has changed without ending, or the relay may have missed its end.</param>
    internal void Add(string taskId, TaskEnded? result)
    {
        List<Waiter>? waiters;
        lock (_lock)
        {
            // A relayed result is not kept, since it can arrive after the request to erase it.
            if (_relay is null && result is not null) _results.Add(taskId, result);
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

    /// <summary>Called often. A result is kept for between half of the retention and all of it.</summary>
    internal void RemoveExpired()
    {
        lock (_lock)
        {
            if (Now - _rotatedAt < Retention.TotalMilliseconds / 2) return;

            _rotatedAt = Now;
            _results.Rotate();
        }
    }

    /// <summary>Forgets all results whenever the server of the database changes, since their tasks may be lost, or open again.</summary>
    internal TaskResults Watch(Database database)
    {
        database.ServerChanged.Register(() =>
        {
            Watch(database);
            lock (_lock) _results = CreateResults();
            Miss();
        });
        return this;
    }

    /// <summary>Ends all waits, because this node has missed results.</summary>
    internal void Miss()
    {
        Volatile.Write(ref _lastTurn, 0);
        EndUntil(long.MaxValue);
    }

    internal void UseRelay(RelayClient? relay)
    {
        var previous = _relay;
        _relay = relay;
        previous?.Dispose();
        Miss();
    }

    /// <summary>Repeats the requests for all awaited results, since a request or its answer may have been lost.</summary>
    internal void AskRelayAgain()
    {
        if (_relay is not { } relay) return;

        lock (_lock)
            foreach (var taskId in _waiting.Keys) relay.AskForResult(taskId);
    }

    private static RecentMessages<TaskEnded> CreateResults() => new(TaskEnded.Parser, ResultsToKeep, ResultBytesToKeep);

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
