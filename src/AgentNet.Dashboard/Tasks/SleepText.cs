using AgentNet.Dashboard.Layout;
using AgentNet.Messages;
using AgentNet.Tasks.Waits;

namespace AgentNet.Dashboard.Tasks;

/// <summary>Says in words what a sleeping task waits for.</summary>
internal static class SleepText
{
    /// <summary>Returns null for a task that is awake.</summary>
    public static string? Of(TaskInfo task, Browser browser) => task switch
    {
        { AsleepSince: 0 } => null,
        { IsHeld: true } => "Held until its program is updated, or it is retried.",
        { AwaitedSignals.Count: > 0 } => $"Waits for the signal {string.Join(" or ", task.AwaitedSignals)}{(HasEnd(task) ? $" until {browser.Time(task.RetryAt)}" : "")}.",
        { AttemptCount: 0 } => $"Starts at {browser.Time(task.RetryAt)}.",
        _ when HasEnd(task) => $"Sleeps until {browser.Time(task.RetryAt)}.",
        { AsksPersonSince: > 0 } => "Sleeps until a user answers.",
        { AwaitsQuestion: true } => "Sleeps until a sub-task ends.",
        _ => "Sleeps without a time limit.",
    };

    /// <summary>A task that waits for any time has an end in a hundred years.</summary>
    public static bool HasEnd(TaskInfo task) => task.RetryAt - task.AsleepSince < (SignalRules.LongestWait / 2).TotalMilliseconds;
}
