using System.Collections.Concurrent;
using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Orchestration.Schedules;
using AgentNet.Storage;
using AgentNet.Tasks;

namespace AgentNet.Schedules;

/// <summary>Submits the tasks of all schedules that are due. Several of these may run at the same time: they submit the same tasks.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ScheduleRunner(ScheduleStore store, TaskClient tasks, ScheduleRights rights, TimeProvider clock, ILogger<ScheduleRunner> log)
{
    private const int SchedulesAtOnce = 100;

    // A capability may be unknown for a moment when nodes start.
    private static readonly TimeSpan TimeToRegister = TimeSpan.FromMinutes(1);
    private static readonly ParallelOptions Several = new() { MaxDegreeOfParallelism = 16 };

    /// <param name="runningSince">When this node has begun to run schedules. After an outage, agents may register only after that.</param>
    internal async Task RunAsync(DateTimeOffset runningSince, CancellationToken cancellationToken)
    {
        var (now, last) = (clock.GetUtcNow(), "");
        while (await store.FindDueAsync(now, last, SchedulesAtOnce, cancellationToken) is { Count: > 0 } due)
        {
            var handled = new ConcurrentBag<(ScheduleRow, ScheduleRow)>();
            await Parallel.ForEachAsync(due, Several, async (row, _) => handled.Add((row, await HandleAsync(row, now, runningSince, cancellationToken))));
            await store.SaveProgressAsync(handled.Where(one => one.Item1 != one.Item2), cancellationToken);
            last = due[^1].Id;
        }
    }

    /// <summary>Returns how far the schedule has come.</summary>
    private async Task<ScheduleRow> HandleAsync(ScheduleRow row, DateTimeOffset now, DateTimeOffset runningSince, CancellationToken cancellationToken)
    {
        var time = now.ToUnixTimeMilliseconds();
        try
        {
            var schedule = row.Read();
            var times = ScheduleTimes.Parse(schedule.Times, schedule.Zone);
            var dueTimes = times.FindDue(DateTimeOffset.FromUnixTimeMilliseconds(row.NextAt), now, schedule.Missed);
            var taskBefore = row.LastTask;
            foreach (var due in dueTimes)
            {
                // Tasks that make up for missed times begin together. They would overlap each other, and most of them would be skipped.
                var catchesUp = schedule.Missed == MissedPolicy.All && (now - dueTimes[0] > ScheduleTimes.TimeToTakeOver || row.LastTask != taskBefore);

                // If this due time must wait for the coordinator, the next attempt begins here.
                row = row with { NextAt = due.ToUnixTimeMilliseconds() };
                row = await SubmitAsync(row, schedule, due, now - (due > runningSince ? due : runningSince), catchesUp, cancellationToken);
            }

            // The last due time is in the future if the clock was wrong, and has been set back.
            return row with { NextAt = times.FindNext(now)?.ToUnixTimeMilliseconds() ?? 0, LastAt = Math.Min(row.LastAt, time) };
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
        {
            var problem = Problem.Of(failure).ToByteArray();
            if (row.Problem.AsSpan().SequenceEqual(problem)) return row;

            log.LogWarning(failure, "The schedule {Schedule} is due, and its task cannot be submitted. Trying again every second.", row.Id);
            return row with { Problem = problem };
        }
    }

    /// <param name="age">How long this node has tried to submit the task.</param>
    /// <param name="catchesUp">Whether the task waits for the last one, where it would be skipped otherwise.</param>
    private async Task<ScheduleRow> SubmitAsync(
        ScheduleRow row, Schedule schedule, DateTimeOffset due, TimeSpan age, bool catchesUp, CancellationToken cancellationToken)
    {
        var task = schedule.CreateTask(row.Id, due);
        var last = row.LastTask == "" || row.LastTask == task.Id ? null : (await tasks.FindAsync(new FindTasks { Ids = { row.LastTask }, Limit = 1 }, cancellationToken)).FirstOrDefault();
        row = row with { LastAt = due.ToUnixTimeMilliseconds(), Failures = CountFailures(row.Failures, last) };
        if (last is { EndedAt: 0 } && schedule.Overlap != OverlapPolicy.Allow)
        {
            // At most one task waits, so that a schedule that is too fast does not fill the queue.
            if (!catchesUp && (schedule.Overlap == OverlapPolicy.Skip || last.State == TaskState.Waiting)) return row;

            task.Dependencies.Add(last.Request.Id);
            task.OnFailedDependency = DependencyPolicy.Proceed;
        }

        try
        {
            await rights.ApplyAsync(task, schedule.Subject, cancellationToken);
            await tasks.SubmitOnceAsync(schedule.Origin, [task], cancellationToken);
        }
        catch (AgentNetException known) when (known.Code == "duplicate-id")
        {
            // This due time got its task before the schedule was changed.
        }
        catch (AgentNetException refused) when (!Retry.IsTemporary(refused) && refused.Code is not ("state-unavailable" or "update-unfinished")
            && (refused.Code != "unknown-capability" || age > TimeToRegister))
        {
            log.LogWarning("The schedule {Schedule} is due, and its task was refused: {Problem}", row.Id, refused.Message);
            return row with { LastTask = "", Failures = row.Failures + 1, Problem = refused.Problem.ToByteArray() };
        }

        return row with { LastTask = task.Id, Problem = [] };
    }

    /// <summary>Counts how many tasks in a row have failed. One that was cancelled, or is no longer known, says nothing.</summary>
    internal static long CountFailures(long before, TaskInfo? last) => last?.State switch
    {
        TaskState.Completed => 0,
        TaskState.Failed or TaskState.TimedOut => before + 1,
        _ => before,
    };
}
