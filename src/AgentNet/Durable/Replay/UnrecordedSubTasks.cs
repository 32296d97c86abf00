using AgentNet.Durable.Operations;
using AgentNet.Durable.Recording;
using AgentNet.Durable.Values;
using AgentNet.Durable.Warnings;
using AgentNet.Messages;
using AgentNet.Tasks;
using AgentNet.Tenants;

namespace AgentNet.Durable.Replay;

/// <summary>
/// The sub-tasks that the history lacks: those of the last second before a crash, and those that an earlier version has submitted. A call that repeats
/// one finds it by its id. This class notices a call that repeats one with another input.
/// </summary>
internal sealed class UnrecordedSubTasks(TaskHistory history, StoredHistory stored)
{
    // Only the newest can be missing after a crash.
    private const int MaxSubTasks = 1000;

    private readonly Lock _lock = new();
    private Task<Dictionary<string, TaskInfo>>? _subTasks;

    /// <summary>Warns of a call that differs from an unrecorded one. Returns that sub-task if an operator has decided that the call gets its result.</summary>
    /// <param name="id">The id that the sub-task of the call would get.</param>
    /// <exception cref="OperationCanceledException">The task is held.</exception>
    public async ValueTask<TaskInfo?> FindTwinAsync(CallOperation call, string id)
    {
        var run = history.Run;
        if ((run.IsFirstSend && stored.ClosedAttempt == run.Number - 1) || call.Begun.IsUnordered) return null;

        lock (_lock) _subTasks ??= FindAsync();
        var subTasks = await _subTasks;
        if (subTasks.ContainsKey(Tenant.Current.Enter(id)) || FindTwin(subTasks, call) is null) return null;

        // A slower branch may still make the earlier call.
        history.EndLooking(call, isNew: false);
        var times = history.Services.Times;
        await Task.Delay(history.HoldsFor(call) ? times.HoldDelay : times.ReplayTimeout, history.Services.Stopwatch, call.Scope.Stop);
        if (FindTwin(subTasks, call) is not { } twin) return null;

        if (stored.FindDecision(CodeWarnings.CallChangedCode, call.Begun.Name) == true)
            return history.TryUseSlot(twin.Request.Id) ? twin : await FindTwinAsync(call, id);

        var input = await history.Services.Payloads.ReadAsync(twin.Request.Input, history.CancellationToken);
        var fields = twin.Request.Input?.ContentType == "" ? JsonFields.FindDiffering(JsonFields.Hash(input), JsonFields.Hash(call.Input)) : [];
        return history.Warn(CodeWarnings.CallChanged(call.Begun.Name, fields), call) ? null : throw new OperationCanceledException();
    }

    /// <summary>A sub-task from the millisecond in which the task started over belongs to the round before.</summary>
    private Task<Dictionary<string, TaskInfo>> FindAsync() => history.Services.FindAsync(
        new FindTasks { ParentId = history.TaskId, SubmittedAfter = stored.Round?.At + 1 ?? 0, Limit = MaxSubTasks }, history.CancellationToken);

    /// <summary>After a step whose inner calls are not recorded, a call that is left out shows nothing, in this attempt or a later one.</summary>
    private TaskInfo? FindTwin(Dictionary<string, TaskInfo> subTasks, CallOperation call) => history.HasSkippedUnrecordedStep || call.Begun.HasKey
        ? null
        : subTasks.Values.Where(task => task.Request.Capability == call.Begun.Name && task.State <= TaskState.Completed)
            .Where(task => task.SubmittedAt > stored.LastSkippedAt && !IsUsed(task))
            .MinBy(task => task.Number);

    /// <summary>The slot of a call is the end of its sub-task's id, or all of it if the code has chosen the id.</summary>
    private bool IsUsed(TaskInfo subTask)
    {
        if (CallOperation.SplitId(subTask.Request.Id).Repeats > 0) return true;

        // The question of a rule belongs to the operation of its call.
        if (subTask.Request.IsQuestion && subTask.Request.Id.EndsWith(StoredVerdict.ApprovalName, StringComparison.Ordinal)) return true;

        var (id, prefix) = (Tenant.Current.Enter(subTask.Request.Id), TaskIds.OfCall(history.TaskId, "", 1));
        return history.IsSlotUsed(subTask.Request.Id) || history.IsSlotUsed(id)
            || (id.StartsWith(prefix, StringComparison.Ordinal) && history.IsSlotUsed(id[prefix.Length..]));
    }
}
