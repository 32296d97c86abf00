using AgentNet.Durable.Operations;
using AgentNet.Durable.Scheduling;
using AgentNet.Messages;

namespace AgentNet.Durable;

/// <summary>What decides when and how the task sleeps, beside its <see cref="OpenWaits"/>.</summary>
internal sealed partial class TaskHistory
{
    public const int LongHistory = 10_000;

    /// <summary>Whether a lone wait throws when the task falls asleep. Otherwise the code is left where it is, as with several waits.</summary>
    public bool ThrowsToSleep { get; set; } = true;

    /// <summary>Whether the task also sleeps while a question is open or a sub-task has paused, so that its conversation can go on.</summary>
    public bool SleepsWhilePaused { get; set; }

    /// <summary>Reports that a call's sub-task had not ended before this attempt.</summary>
    /// <param name="isNew">Whether it did not even exist. The code has then passed the point that earlier attempts have reached.</param>
    public void EndLooking(CallOperation call, bool isNew)
    {
        if (!call.IsLooking && call.IsWorking) return;

        lock (Lock) Waits.EndLooking(call, isNew);
    }

    /// <summary>Waits until the task has a place again after a call. No wait ends meanwhile, since the sub-task has ended before it.</summary>
    public Task WaitForPlaceAsync(CallOperation call)
    {
        lock (Lock)
            if (!call.Scope.IsWithdrawn) Waits.KeepOpen(call);
        return Services.Tasks.WaitForPlaceAsync(TaskId, call.Scope.Stop);
    }

    /// <summary>Sleeps until a time, a signal or the end of a sub-task, for code that has no operations.</summary>
    /// <exception cref="TaskSleepsException">Always.</exception>
    public async Task SleepOnSubTasksAsync(DateTimeOffset until, IEnumerable<string> topics, IEnumerable<string> subTaskIds)
    {
        await Services.Tasks.AllowSleepingTreesAsync(CancellationToken);
        var result = new AttemptResult { Sleeps = true, AwaitedSignals = { topics }, AwaitedQuestions = { subTaskIds } };
        lock (Lock) End.PauseTask(new AttemptPause(until, result), throws: false);
        throw new TaskSleepsException();
    }

    /// <summary>Waits outside of the history, for code that has no operations and keeps its own times.</summary>
    /// <param name="topics">The signals that wake the task earlier. This method may then return before the time.</param>
    /// <exception cref="TaskSleepsException">The task sleeps.</exception>
    public async Task SleepAsync(DateTimeOffset until, IReadOnlyList<string> topics)
    {
        var left = until - Clock.GetUtcNow();
        if (left <= TimeSpan.Zero) return;

        if (left > Times.LongestWaitInPlace || topics.Count > 0)
        {
            lock (Lock) End.PauseTask(new AttemptPause(until, new AttemptResult { Sleeps = true, AwaitedSignals = { topics } }), throws: false);
            throw new TaskSleepsException();
        }

        await Task.Delay(left + TimeSpan.FromMilliseconds(1), Clock, CancellationToken);
    }
}
