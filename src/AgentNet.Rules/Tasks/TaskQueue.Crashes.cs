using AgentNet.Messages;
using AgentNet.Messaging;

namespace AgentNet.Tasks;

/// <summary>
/// Decides which task is to blame for a crashed process. A task with open sub-tasks usually only waits for them, so it is excused. But its own code runs
/// meanwhile and may be the cause, so the excuse ends after many crashes in a row that none of its sub-tasks explains.
/// </summary>
public sealed partial class TaskQueue
{
    /// <summary>Raises the limit for a task with open sub-tasks. On a single node, it also sees all crashes that other tasks cause.</summary>
    private const long ExcuseFactor = 4;

    /// <summary>Whether tasks that keep crashing go into <see cref="Quarantine"/>.</summary>
    internal bool ConfinesSuspects { get; init; }

    /// <summary>When the process of this coordinator has started, in milliseconds since 1970.</summary>
    internal long ProcessStartedAt { get; init; }

    private Quarantine Quarantine => field ??= new(options, _running, _open.Values, (_node, ProcessStartedAt));

    private string? ExplainQuarantine(OpenTask task) => ConfinesSuspects && task is { IsSuspect: true, Attempt: null, IsAsleep: false }
        ? $"Its process has crashed {task.Info.Crashes} times. It runs only on the youngest node, after the tasks with fewer crashes. "
            + "If only one node is left, it waits up to a minute for another."
        : null;

    private void GiveBack(OpenTask task, Problem reason, bool crashed)
    {
        crashed &= !(ConfinesSuspects && Quarantine.Clears(task));

        // Tasks of the network itself may run for months, and see many nodes die.
        crashed &= !task.Request.Capability.StartsWith('.') || DurableMessage.Is(task.Request);
        var (crashes, limit) = task.HasSubTasks
            ? (task.Info.ExcusedCrashes + 1, options.MaxCrashes * ExcuseFactor)
            : (task.Info.Crashes + 1, options.MaxCrashes);
        if (!crashed || crashes < limit)
            EndAttempt(task, new AttemptEnded { Problem = reason, Crashed = crashed && !task.HasSubTasks, CrashExcused = crashed && task.HasSubTasks });
        else
            End(task, TaskState.Failed, new Problem(
                Problem.MaxCrashesExceeded,
                $"The process crashed {crashes} times while it ran this task. The last time: {reason.Message} "
                + "Run the task alone with the same input to see whether it is the cause."));
    }

    private static void CountCrash(OpenTask task, AttemptEnded ended)
    {
        if (ended.Crashed) task.Info.Crashes++;
        if (ended.CrashExcused) task.Info.ExcusedCrashes++;
        if (ended.Crashed || ended.CrashExcused) ExcuseAncestors(task);
    }

    /// <summary>Starts the count of the ancestors again, because the task explains their crashes or has ended.</summary>
    private static void ExcuseAncestors(OpenTask task)
    {
        for (var ancestor = task.Parent; ancestor is not null; ancestor = ancestor.Parent) ancestor.Info.ExcusedCrashes = 0;
    }
}
