using AgentNet.Messages;

namespace AgentNet.Tasks;

/// <summary>The names of a task's state in all displays for people. Programs get the <see cref="TaskState"/>. See docs/deploy/dashboard.md.</summary>
internal static class TaskStateName
{
    public const string Queued = "queued";
    public const string Running = "running";
    public const string Waiting = "waiting";
    public const string Held = "held";
    public const string Completed = "completed";
    public const string Failed = "failed";
    public const string TimedOut = "timed-out";
    public const string Cancelled = "cancelled";

    public static string Of(TaskInfo task) => Of(task.State, task.IsHeld, task.IsWaiting);

    /// <param name="isWaiting">Whether the task waits for a user, a time or a signal, itself or through a sub-task.</param>
    public static string Of(TaskState state, bool isHeld = false, bool isWaiting = false) => state switch
    {
        TaskState.Completed => Completed,
        TaskState.Failed => Failed,
        TaskState.TimedOut => TimedOut,
        TaskState.Cancelled => Cancelled,
        _ when isHeld => Held,
        _ when isWaiting || state == TaskState.Waiting => Waiting,
        TaskState.Pending => Queued,
        _ => Running,
    };

    /// <summary>Returns the states that an open task with this name can have; none for any other name.</summary>
    public static TaskState[] FindOpenStates(string name) => name switch
    {
        Queued or Held => [TaskState.Pending],
        Running => [TaskState.Assigned, TaskState.InProgress],
        Waiting => [TaskState.Pending, TaskState.Waiting, TaskState.Assigned, TaskState.InProgress],
        _ => [],
    };
}
