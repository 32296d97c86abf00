using System.Text.Json;
using AgentNet.Messages;

namespace AgentNet.Tasks;

/// <summary>
/// Tasks that undo their work before they end. Once the end of such a task is decided, it stays open for three stages: its attempt stops and its
/// sub-tasks end, further attempts run its undos, and then it ends as decided. See docs/durable/sagas.md.
/// </summary>
public sealed partial class TaskQueue
{
    /// <summary>Notes that a task has an undo. Refuses the effect if the end of the task is decided.</summary>
    internal EffectAllowed Allow(BeginEffect effect)
    {
        if (_open.GetValueOrDefault(effect.TaskId) is not { IsEnding: false } task) return new EffectAllowed();

        if (task.Info.Undo?.Pool != effect.Pool)
            DecideUndo(task, new TaskUndo { Pool = effect.Pool }, "named", "From here on, the task undoes its work if it does not complete.");
        return new EffectAllowed { IsAllowed = true };
    }

    /// <summary>Returns the attempts that must begin nothing new, and report when their steps have ended.</summary>
    internal IEnumerable<AttemptId> FindStopping(RenewLeases renewal) => renewal.Attempts.Where(attempt => Find(attempt) is { IsStopping: true });

    /// <summary>Ends a task whose attempt, if it has one, is over. A task with an undo stays open until that is done.</summary>
    /// <param name="hasLosers">Whether the task has completed, but must undo what the losers of its races have done.</param>
    private void End(OpenTask task, TaskState state, Problem? problem, Payload? result = null, bool hasLosers = false)
    {
        if (task.IsUndoing)
        {
            Hold(task, problem!);
            return;
        }

        var pool = state == TaskState.Completed && !hasLosers ? "" : task.Info.Undo?.Pool ?? "";
        if (task.Info.Undo is null || (!task.IsEnding && pool == "" && !task.HasSubTasks)) EndForGood(task, state, problem, result);
        else if (task.Info.Undo.MayFinish) EndAsDecided(task);
        else Stop(task, new TaskUndo { Pool = pool, Ending = new TaskEnded { State = state, Problem = problem, Result = result } }, endsAttempt: true);
    }

    /// <summary>Cancels a task. Its attempt goes on if what it is doing may have to be undone.</summary>
    private void Cancel(OpenTask task, Problem reason)
    {
        if (task.IsEnding) return;

        var isAwaited = task.Request.HasUndo ? task.Attempt is not null || WasInterrupted(task) : task.Attempt is not null && IsBeforeUndos(task.Parent);
        var mayFinish = isAwaited && task is { Info.Undo: null, HasSubTasks: false, IsQuestion: false };
        var ending = new TaskEnded { State = TaskState.Cancelled, Problem = reason };
        if (mayFinish) Stop(task, new TaskUndo { Ending = ending, MayFinish = true }, endsAttempt: false);
        else if (task.Info.Undo is { Pool: not "" } undo) Stop(task, new TaskUndo { Pool = undo.Pool, Ending = ending }, endsAttempt: false);
        else End(task, TaskState.Cancelled, reason);
    }

    /// <summary>Ends a task and its sub-tasks at once, whatever they have not undone.</summary>
    private void GiveUp(OpenTask task, Problem reason)
    {
        var ending = task.Info.Undo?.Ending ?? new TaskEnded { State = TaskState.Cancelled, Problem = reason };
        if (task.Info.Undo is not null) DecideUndo(task, task.Info.Undo.Clone(), "given up", reason.Message);
        EndForGood(task, ending.State, ending.Problem, ending.Result);
    }

    /// <summary>After a timeout, a node waits for steps with an undo that are still running. The undo would otherwise have to run them again.</summary>
    private long GraceOf(OpenTask task) =>
        TimeoutGrace + (task.Info.Undo is { Pool: not "", HasBegun: false } ? (long)options.Timeout.TotalMilliseconds : 0);

    /// <summary>Whether it is unknown what the last attempt has done. Only another one can tell.</summary>
    private static bool WasInterrupted(OpenTask task) => task.Info.Attempts is [.., { IsLost: true }];

    /// <summary>Whether a task will undo all its work once its sub-tasks have ended.</summary>
    private static bool IsBeforeUndos(OpenTask? task) => task?.Info.Undo is { Pool: not "", HasBegun: false, Ending.State: not TaskState.Completed };

    /// <summary>Records the end, unless one is decided already, and cancels the sub-tasks.</summary>
    private void Stop(OpenTask task, TaskUndo undo, bool endsAttempt)
    {
        var (state, problem) = (undo.Ending.State, undo.Ending.Problem);
        if (task.Attempt is null) Waiting.Remove(task);
        if (!task.IsEnding) DecideUndo(task, undo, "waits", $"The task ends as {JsonNamingPolicy.KebabCaseLower.ConvertName($"{state}")} after its undos.");
        if (task.IsAsleep) Decide(task.Id, null, new TaskEvent { Woken = new TaskWoken() });
        SetAlarm(task, 0);
        LeaveCaps(task);
        LeaveModelLines(task);
        if (endsAttempt && task.Attempt is not null)
            EndAttempt(task, new AttemptEnded { Outcome = state is TaskState.Failed or TaskState.TimedOut ? state : TaskState.Pending, Problem = problem });

        // A sub-task that ends may be the last thing that this task has waited for.
        foreach (var subTask in task.SubTasks.ToList().Where(IsOpen))
            Cancel(subTask, new Problem("parent-ended", $"Task '{task.Id}', which asked for it, has ended."));
        if (task.Info.Undo is { MayFinish: true } && task.Attempt is null) Wait(task);
        else Advance(task);
    }

    /// <summary>Begins the next stage of a task whose end is decided, once it has neither an attempt nor sub-tasks.</summary>
    private void Advance(OpenTask task)
    {
        if (task is not { IsStopping: true, Attempt: null, HasSubTasks: false } || !IsOpen(task)) return;

        if (task.Info.Undo.Pool == "")
        {
            EndAsDecided(task);
            return;
        }

        SetAlarm(task, 0);
        DecideUndo(task, new TaskUndo(task.Info.Undo) { HasBegun = true }, "begins", "The undos run, the last one first.");
        StartNow(task);
    }

    /// <summary>Handles the result of a task whose end is decided. Returns false for an undo that sleeps or fails, which goes on as any attempt does.</summary>
    private bool TryCompleteEnding(OpenTask task, AttemptResult result)
    {
        var undo = task.Info.Undo;
        var isCompleted = result.Outcome == TaskState.Completed;
        if (undo.MayFinish && isCompleted)
        {
            EndForGood(task, TaskState.Completed, problem: null, result.Output);
        }
        else if (undo.MayFinish)
        {
            EndAsDecided(task);
        }
        else if (!task.IsUndoing || !result.IsOfUndo)
        {
            // The node may have continued an earlier attempt under the token of this one.
            EndAttempt(task, new AttemptEnded { Problem = undo.Ending.Problem });
        }
        else if (isCompleted)
        {
            DecideUndo(task, new TaskUndo(undo) { Pool = "" }, "ends", "No undo is left.");
            if (task.HasSubTasks) Stop(task, undo, endsAttempt: true);
            else EndAsDecided(task);
        }
        else
        {
            // Each undo has all retries.
            if (result.HasUndone && task.Info.Failures > 0) DecideUndo(task, undo.Clone(), "goes on", "An undo that had failed is done.");
            return false;
        }

        return true;
    }

    private void Hold(OpenTask task, Problem failure)
    {
        var code = failure.Code == Problem.MaxCrashesExceeded ? Problem.UndoCrashed : Problem.UndoFailed;
        var cause = failure.Code == Problem.UndoFailed ? failure.Message : $"An undo has not ended: {failure.Message}";
        var hold = Problem.OfHeldUndo(code, cause, failure.Reason.MayReuse);
        EndAttempt(task, new AttemptEnded { Problem = hold }, new TaskSlept { WakeAt = TaskRequestRules.LastTime });
    }

    private void EndAsDecided(OpenTask task) => EndForGood(task, task.Info.Undo.Ending.State, task.Info.Undo.Ending.Problem, task.Info.Undo.Ending.Result);

    private void EndForGood(OpenTask task, TaskState state, Problem? problem, Payload? result)
    {
        WarnOfWorkThatStays(task, state);
        EndWithOthers(task, state, problem, result);
        if (task.Parent is { } parent) Advance(parent);
    }

    /// <summary>Tells a parent that undoes its work about a sub-task without an undo that has completed, or was stopped in the middle of its work.</summary>
    private void WarnOfWorkThatStays(OpenTask task, TaskState state)
    {
        if (task is not { Request.HasUndo: false, IsQuestion: false, Parent: { Info.Undo: { Pool: not "", HasBegun: false } } parent }) return;

        // A deadline may end the sub-task before its parent.
        if (!IsOpen(parent) || !(IsBeforeUndos(parent) || (!parent.IsEnding && parent.Deadline > 0 && parent.Deadline <= Now))) return;

        var hasFinished = state == TaskState.Completed;
        var wasWorking = task.Info.Undo is null or { MayFinish: true }
            && task.Descendants.Prepend(task).Any(work => work.Attempt is not null || WasInterrupted(work));
        if (!hasFinished && !wasWorking) return;

        var step = TaskStep.OfWarning(Problem.OfWorkWithoutUndo(task.Request.Capability, hasFinished), task.Request.Capability, Now);
        step.Token = new Token();
        Decide(parent.Id, null, new TaskEvent { Step = step });
    }

    /// <summary>The event is a step, which timelines show, and which clients of earlier releases know.</summary>
    private void DecideUndo(OpenTask task, TaskUndo undo, string stage, string what) =>
        Decide(task.Id, null, new TaskEvent { Step = TaskStep.OfUndo(stage, what, Now), Undo = undo });

    private static void ApplyUndo(OpenTask task, TaskUndo undo)
    {
        var info = task.Info;
        info.Undo = undo;
        if (undo.Ending is not null && !task.IsAsleep) info.RetryAt = 0;
        if (task.IsUndoing)
        {
            (info.Failures, info.Crashes, info.ExcusedCrashes) = (0, 0, 0);
            info.DeclinedBy.Clear();
        }

        // No task ends before the undos of its sub-tasks.
        foreach (var ancestor in task.Ancestors) ancestor.Info.Undo ??= new TaskUndo();
    }
}
