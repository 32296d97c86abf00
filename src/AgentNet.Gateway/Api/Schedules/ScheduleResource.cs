using AgentNet.Gateway.Http;
using AgentNet.Schedules;

namespace AgentNet.Gateway.Schedules;

/// <summary>A schedule, with its next due times and how the last one ended. All times are in the time zone of the schedule.</summary>
/// <param name="Service">The program that declares the schedule in its code or settings.</param>
/// <param name="Client">The client that has created the schedule. Its tasks have the rights of this client.</param>
/// <param name="Next">The next due time, or the next five if only one schedule was requested.</param>
/// <param name="LastAt">The last due time.</param>
/// <param name="LastTask">The id of the last task.</param>
/// <param name="Failures">The number of tasks in a row that have failed or were refused.</param>
/// <param name="Problem">Why the last task failed or was refused.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ScheduleResource(
    string Name, string Cron, string Zone, ScheduleState State, string Capability, string? Agent, RawJson? Input, MissedPolicy Missed, OverlapPolicy Overlap, string? Service, string? Client,
    IReadOnlyList<DateTimeOffset> Next, DateTimeOffset? LastAt, string? LastTask, TaskState? LastState, int Failures, Problem? Problem)
{
    internal const int TimesToShow = 5;

    /// <summary>Why it may run at other times than its author expects. Only set if one schedule was requested.</summary>
    public string? Warning { get; init; }

    internal static ScheduleResource Of(ScheduleInfo schedule) => Of(schedule, schedule.NextAt is { } next ? [next] : []);

    internal static ScheduleResource Of(ScheduleInfo schedule, IReadOnlyList<DateTimeOffset> next)
    {
        var (definition, task) = (schedule.Definition, schedule.Definition.Task);
        return new ScheduleResource(
            schedule.Name, definition.Times, definition.Zone, StateOf(schedule), task.Capability, task.Agent.OrNull(), task.Input is null ? null : RawJson.Of(task.Input),
            definition.Missed, definition.Overlap, definition.Service.OrNull(), task.Client.OrNull(), next, schedule.LastAt, schedule.LastTask, schedule.LastState, schedule.Failures, schedule.Problem);
    }

    private static ScheduleState StateOf(ScheduleInfo schedule) =>
        schedule.IsPaused ? ScheduleState.Paused
        : schedule.NextAt is null ? ScheduleState.Ended
        : schedule.IsLate ? ScheduleState.Late
        : schedule.IsFailing ? ScheduleState.Failing
        : ScheduleState.Active;
}

/// <summary>What a schedule does now.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum ScheduleState
{
    Active,

    /// <summary>Its due times are skipped until it is resumed.</summary>
    Paused,

    /// <summary>Its last tasks have all failed or were refused.</summary>
    Failing,

    /// <summary>It was due more than a minute ago, and its task could not be submitted yet.</summary>
    Late,

    /// <summary>No due time follows.</summary>
    Ended,
}

/// <summary>A page of schedules. <see cref="NextPageToken"/> is null on the last page.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record SchedulePageResource(IReadOnlyList<ScheduleResource> Schedules, string? NextPageToken);
