using AgentNet.Dashboard.Tasks;
using AgentNet.Messages;
using AgentNet.Schedules;

namespace AgentNet.Dashboard.Schedules;

/// <summary>A due time of a schedule, or a task that starts or wakes later.</summary>
/// <param name="At">Null for a schedule without a next due time.</param>
internal sealed record PlannedEvent(DateTimeOffset? At, ScheduleInfo? Schedule = null, TaskInfo? Task = null)
{
    public string Key => Schedule is null ? $"task {Task!.Request.Id}" : $"schedule {Schedule.Name}";

    /// <summary>Returns what comes next, the earliest first. Tasks that wait for signals have a list of their own.</summary>
    public static IReadOnlyList<PlannedEvent> Merge(IEnumerable<ScheduleInfo> schedules, IEnumerable<TaskInfo> sleeping, int limit) =>
    [
        .. schedules.Select(schedule => new PlannedEvent(schedule.NextAt, schedule))
            .Concat(sleeping.Where(IsPlanned).Select(task => new PlannedEvent(DateTimeOffset.FromUnixTimeMilliseconds(task.RetryAt), Task: task)))
            .OrderBy(planned => planned.At ?? DateTimeOffset.MaxValue)
            .Take(limit),
    ];

    /// <summary>The time of a held task is its deadline, at which it ends.</summary>
    private static bool IsPlanned(TaskInfo task) => task is { AwaitedSignals.Count: 0, IsHeld: false } && SleepText.HasEnd(task);
}
