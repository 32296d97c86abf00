using System.Diagnostics;
using AgentNet.Durable.Matching;
using AgentNet.Durable.Operations;
using AgentNet.Tenants;

namespace AgentNet.Durable.Scheduling;

/// <summary>Hands outcomes to the code, one at a time, and runs the timer and the background work of a history.</summary>
internal sealed class OutcomePump(TaskHistory history)
{
    private ITimer? _timer;
    private long? _timerDueAt;

    // The writes, looks and deliveries of the history itself that are queued or under way.
    private int _jobs;

    public bool HasJobs => Volatile.Read(ref _jobs) > 0;

    public bool HasPendingWork => history.Replay.HasPendingWork || history.Outcomes.HasPendingWork || history.Waits.HasPendingWork || !history.End.IsRunning;

    public void BeginJob() => Interlocked.Increment(ref _jobs);

    public void EndJob() => Interlocked.Decrement(ref _jobs);

    /// <summary>Delivers what has become possible, on another thread.</summary>
    public void Kick()
    {
        BeginJob();
        ThreadPool.UnsafeQueueUserWorkItem(static pump => pump.Deliver(), this, preferLocal: false);
    }

    public void KickIfPending()
    {
        if (HasPendingWork) Kick();
    }

    /// <summary>Delivers outcomes until there is none that the code may have now. It ends a job that the caller has begun.</summary>
    public void Deliver()
    {
        Debug.Assert(!history.Lock.IsHeldByCurrentThread, "The code of the task never runs under the lock.");
        for (var operation = TakeNext(endsDelivery: false); operation is not null; operation = TakeNext(endsDelivery: true))
        {
            CodePosition.Receive(operation);
            if (operation.Outcome!.Error is { } error) operation.Done.TrySetException(error);
            else operation.Done.TrySetResult(operation.Outcome.Value);
        }
    }

    /// <summary>Runs work of the history itself, for the tenant of the task, and then delivers what has become possible.</summary>
    public void RunInBackground(Func<Task> work)
    {
        BeginJob();
        ThreadPool.UnsafeQueueUserWorkItem(
            async _ =>
            {
                try
                {
                    using var tenant = Tenant.UseFor(history.Run.Task);
                    await work();
                }
                catch (Exception error)
                {
                    history.Break(error);
                }

                Deliver();
            },
            null);
    }

    /// <summary>Looks again after this time, unless it does so earlier anyway.</summary>
    public void WakeIn(TimeSpan time)
    {
        Debug.Assert(history.Lock.IsHeldByCurrentThread);
        if (history.End.IsDisposed) return;

        var stopwatch = history.Services.Stopwatch;
        time = TimeSpan.FromMilliseconds(Math.Clamp(Math.Ceiling(time.TotalMilliseconds), 1, history.Services.Times.LongestWaitInPlace.TotalMilliseconds));
        var dueAt = stopwatch.GetTimestamp() + (long)(time.TotalSeconds * stopwatch.TimestampFrequency);
        if (_timerDueAt <= dueAt) return;

        _timerDueAt = dueAt;
        if (_timer is null) _timer = stopwatch.CreateTimer(static pump => ((OutcomePump)pump!).Wake(), this, time, Timeout.InfiniteTimeSpan);
        else _timer.Change(time, Timeout.InfiniteTimeSpan);
    }

    public void StopTimer() => _timer?.Dispose();

    private void Wake()
    {
        lock (history.Lock) _timerDueAt = null;
        Kick();
    }

    private Operation? TakeNext(bool endsDelivery)
    {
        lock (history.Lock)
        {
            var threads = history.Activity.Threads;
            if (endsDelivery) threads.Leave(endsDelivery);
            else EndJob();
            try
            {
                history.End.LeaveIfDue();
                if (!history.End.DeliversOutcomes || threads.HasCurrent) return null;

                history.Recorder.WriteWhenDue();
                if (!HasPendingWork) return null;
                if (history.Activity.IsThreadEntering || threads.IsAnyRunning())
                {
                    WakeIn(CodeThreads.CheckInterval);
                    return null;
                }

                var operation = history.Outcomes.TakeNext();
                if (operation is not null) threads.NoteDelivery(operation);
                return operation;
            }
            catch (Exception error)
            {
                // This runs on a timer, where an exception would end the process.
                history.Break(error);
                return null;
            }
        }
    }
}
