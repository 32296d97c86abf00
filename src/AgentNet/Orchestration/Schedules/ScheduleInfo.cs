using AgentNet.Messages;
using AgentNet.Orchestration.Schedules;

namespace AgentNet.Schedules;

/// <summary>A schedule, with its next due time and how the last one ended.</summary>
/// <param name="NextAt">Null if it is paused, or if no due time follows.</param>
/// <param name="LastAt">The last due time; null before the first one.</param>
/// <param name="LastTask">The last task; null if it was refused, see <paramref name="Problem"/>.</param>
/// <param name="LastState">Null if the last task was deleted, which happens some time after its end.</param>
/// <param name="Failures">The number of tasks in a row that have failed or were refused.</param>
/// <param name="Problem">Why the last task failed or could not be submitted.</param>
/// <param name="IsLate">Whether its time was more than a minute ago, and it still has no task.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ScheduleInfo(
    string Name, Schedule Definition, bool IsPaused, DateTimeOffset? NextAt, DateTimeOffset? LastAt,
    string? LastTask, TaskState? LastState, int Failures, Problem? Problem, bool IsLate)
{
    internal const int ManyFailures = 2;

    internal static readonly TimeSpan TimeToBeLate = TimeSpan.FromMinutes(1);

    /// <summary>Whether it fails repeatedly, and not only once.</summary>
    public bool IsFailing => Failures >= ManyFailures;

    /// <summary>Returns the next due times, also those of a paused schedule.</summary>
    public IEnumerable<DateTimeOffset> FindNext(int count, DateTimeOffset after) =>
        ScheduleTimes.Parse(Definition.Times, Definition.Zone).FindAllAfter(after).Take(count);
}
