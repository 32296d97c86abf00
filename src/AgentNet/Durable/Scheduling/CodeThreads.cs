using AgentNet.Durable.Operations;

namespace AgentNet.Durable.Scheduling;

/// <summary>
/// The threads that have begun an operation or received an outcome, and are still in the code of the task. The next outcome waits for them, so that
/// the code has reached its Task.WhenAny before a second contender can end. Not thread-safe.
/// </summary>
internal sealed class CodeThreads(TimeProvider clock, TimeSpan maxExclusiveTime)
{
    /// <summary>How often a thread is checked that keeps an outcome waiting.</summary>
    public static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(2);

    [ThreadStatic]
    private static int _ownVisits;

    private readonly List<Visit> _visits = [];

    /// <summary>Whether this thread has to report that it leaves the code of a task. It needs no lock, so other threads never wait for one.</summary>
    public static bool MustReportLeaving => _ownVisits > 0;

    public int Count => _visits.Count;

    public bool IsEmpty => _visits.Count == 0;

    public bool HasCurrent => FindCurrent() is not null;

    /// <summary>Whether a thread computes in the code, however long it has done so.</summary>
    public bool IsAnyComputing => _visits.Exists(visit => visit.BlockedSince is null);

    /// <summary>The outcome to which the current thread reacts, if it has received one.</summary>
    public Operation? CurrentCause => FindCurrent()?.Cause;

    /// <summary>Notes that the current thread begins an operation.</summary>
    public void NoteBegin(Operation operation)
    {
        if (FindCurrent() is not { } visit)
        {
            _visits.Add(visit = new Visit(Thread.CurrentThread, Cause: null));
            _ownVisits++;
        }

        visit.Since = clock.GetTimestamp();
        visit.BlockedSince = null;
        visit.Scope = operation.Scope;
        visit.Latest = operation;
    }

    /// <summary>Notes that the current thread delivers an outcome. It leaves when the delivery returns.</summary>
    public void NoteDelivery(Operation operation)
    {
        foreach (var blocked in FindBlockedOn(operation)) (blocked.HasOutcome, blocked.Latest) = (true, null);
        _visits.Add(new Visit(Thread.CurrentThread, operation) { Since = clock.GetTimestamp(), Scope = operation.Scope });
    }

    /// <summary>Returns whether the thread was in the code and has left it now.</summary>
    public bool Leave(bool endsDelivery)
    {
        if (FindCurrent() is not { } visit || (visit.Cause is not null && !endsDelivery)) return false;

        if (visit.Cause is null) _ownVisits--;
        return _visits.Remove(visit);
    }

    /// <summary>Whether a thread keeps the next outcome waiting. One that is blocked, as in Task.Result, does not.</summary>
    public bool IsAnyRunning()
    {
        var isRunning = false;
        foreach (var visit in _visits)
        {
            // A thread that waits for a lock is blocked too, but only for a moment.
            visit.BlockedSince = visit.Thread.ThreadState.HasFlag(ThreadState.WaitSleepJoin) ? visit.BlockedSince ?? clock.GetTimestamp() : null;
            var isBlocked = visit.BlockedSince is { } since && clock.GetElapsedTime(since) >= CheckInterval;
            isRunning |= !isBlocked && IsExclusive(visit);
        }

        return isRunning;
    }

    /// <summary>
    /// Whether the threads that are blocked may get this outcome. Such a thread may wait for it, as in Task.Result, or be on its way to a Task.WhenAny,
    /// which must not find two contenders ended. So after its first outcome it gets only that of an operation which it has begun since.
    /// </summary>
    public bool Admits(Operation operation) =>
        _visits.Count == 0 || FindBlockedOn(operation).All(visit => !visit.HasOutcome || visit.Latest == operation || !IsExclusive(visit));

    private bool IsExclusive(Visit visit) => clock.GetElapsedTime(visit.Since) < maxExclusiveTime;

    /// <summary>Returns the threads that may look at an operation next. One that has just begun it is taken for the only one.</summary>
    private List<Visit> FindBlockedOn(Operation operation) =>
        _visits.Find(visit => visit.Latest == operation) is { } own ? [own] : _visits.FindAll(visit => visit.Scope == operation.Scope);

    private Visit? FindCurrent()
    {
        foreach (var visit in _visits)
            if (visit.Thread == Thread.CurrentThread) return visit;
        return null;
    }

    private sealed record Visit(Thread Thread, Operation? Cause)
    {
        public long Since { get; set; }

        public long? BlockedSince { get; set; }

        public CodeScope? Scope { get; set; }

        /// <summary>Whether another thread has delivered an outcome that this one may look at.</summary>
        public bool HasOutcome { get; set; }

        /// <summary>The last operation that it has begun since such an outcome.</summary>
        public Operation? Latest { get; set; }
    }
}
