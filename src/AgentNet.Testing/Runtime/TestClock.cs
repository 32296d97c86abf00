namespace AgentNet.Testing.Runtime;

/// <summary>A clock that stands still until it is moved. Its timers remember the work that has created them, since only those make the time skip.</summary>
internal sealed class TestClock(DateTimeOffset start) : TimeProvider
{
    private readonly Lock _lock = new();
    private readonly List<TestTimer> _timers = [];
    private long _elapsed;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override long GetTimestamp() => Volatile.Read(ref _elapsed);

    public override DateTimeOffset GetUtcNow() => new(start.UtcTicks + GetTimestamp(), TimeSpan.Zero);

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new TestTimer(this, callback, state, WaitObserver.Current as Work);
        timer.Change(dueTime, period);
        if (state is Task delay && Continuations.IsDelay(delay)) timer.Owner?.Awaits(delay);
        return timer;
    }

    /// <summary>Lets time pass, without firing any timer.</summary>
    public void MoveTo(DateTimeOffset time) => Interlocked.Add(ref _elapsed, Math.Max(0, (time - GetUtcNow()).Ticks));

    /// <summary>Returns when the first of some timers is due, or null if there is none.</summary>
    public DateTimeOffset? FindNext(Func<TestTimer, bool> counts)
    {
        lock (_lock) return _timers.Where(counts).Min(timer => (long?)timer.DueAt) is { } due ? GetUtcNow().AddTicks(due - _elapsed) : null;
    }

    /// <summary>Returns the timer that is due first, which the caller must fire. A periodic one fires once, however many periods were skipped.</summary>
    public TestTimer? TakeDue()
    {
        lock (_lock)
        {
            if (_timers.MinBy(timer => timer.DueAt) is not { } due || due.DueAt > _elapsed) return null;
            if (due.Period > 0) due.DueAt += ((_elapsed - due.DueAt) / due.Period * due.Period) + due.Period;
            else _timers.Remove(due);
            return due;
        }
    }

    internal sealed class TestTimer(TestClock clock, TimerCallback callback, object? state, Work? owner) : ITimer
    {
        private bool _isDisposed;

        public Work? Owner => owner;

        /// <summary>Whether it ends an attempt that takes too long.</summary>
        public bool IsTimeout => state is Agents.Running.AttemptTimeout;

        public long DueAt { get; set; }

        public long Period { get; private set; }

        public void Fire()
        {
            // A timeout first asks how long the task has waited. Then it sets this timer again, or ends the attempt.
            if (IsTimeout) owner?.IsTimingOut = true;
            callback(state);
        }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            lock (clock._lock)
            {
                if (_isDisposed) return false;
                clock._timers.Remove(this);
                DueAt = clock._elapsed + dueTime.Ticks;
                Period = period.Ticks;
                if (dueTime != Timeout.InfiniteTimeSpan) clock._timers.Add(this);
            }

            if (IsTimeout) owner?.IsTimingOut = false;
            return true;
        }

        public void Dispose()
        {
            lock (clock._lock)
            {
                _isDisposed = true;
                clock._timers.Remove(this);
            }
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
