namespace AgentNet.Durable.Scheduling;

/// <summary>What the code of a task is doing, and when it last did anything. Used under the lock of its history.</summary>
internal sealed class CodeActivity(TaskHistory history, TimeProvider stopwatch)
{
    private List<TaskHistory.Work>? _work;
    private long? _lastWorkAt;
    private int _enteringThreads;

    public CodeThreads Threads { get; } = new(stopwatch, history.Services.Times.MaxExclusiveTime);

    /// <summary>The timestamp of the last beginning or outcome.</summary>
    public long LastEventAt { get; private set; } = stopwatch.GetTimestamp();

    public long LastBeginAt { get; private set; }

    public TimeSpan QuietTime => stopwatch.GetElapsedTime(LastEventAt);

    /// <summary>Whether the last thing that the code did was to begin an operation.</summary>
    public bool HasJustBegun => LastBeginAt == LastEventAt && !Threads.IsAnyComputing;

    /// <summary>Whether the last thing that the code did was to end a <see cref="TaskHistory.Work"/>.</summary>
    public bool HasJustWorked => _lastWorkAt == LastEventAt;

    /// <summary>Work that only waits for its own operation, such as a question about the budget, does not count.</summary>
    public bool HasWork => _work?.Exists(work => work.Operation is null || !history.Open.Contains(work.Operation)) == true;

    /// <summary>Whether a thread waits for the lock to begin an operation. It would otherwise look like one that waits for an outcome.</summary>
    public bool IsThreadEntering => _enteringThreads > 0;

    /// <summary>Called before a thread takes the lock.</summary>
    public void BeginEntering() => Interlocked.Increment(ref _enteringThreads);

    public void EndEntering() => Interlocked.Decrement(ref _enteringThreads);

    public void NoteEvent() => LastEventAt = stopwatch.GetTimestamp();

    public void NoteBegin(long timestamp) => LastEventAt = LastBeginAt = timestamp;

    public void AddWork(TaskHistory.Work work)
    {
        (_work ??= []).Add(work);
        NoteBegin(stopwatch.GetTimestamp());
    }

    public void RemoveWork(TaskHistory.Work work)
    {
        _work!.Remove(work);
        NoteEvent();
        _lastWorkAt = LastEventAt;
    }
}
