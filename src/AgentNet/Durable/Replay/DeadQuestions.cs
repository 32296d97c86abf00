using AgentNet.Common;
using AgentNet.Durable.Operations;
using AgentNet.Durable.Recording;
using AgentNet.Durable.Warnings;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Tasks;
using AgentNet.Tenants;

namespace AgentNet.Durable.Replay;

/// <summary>
/// Takes questions for which the code no longer waits out of the inbox, so that no answer is accepted and then ignored: those that an update has
/// reworded or removed, and those that have lost a Task.WhenAny.
/// </summary>
internal sealed class DeadQuestions(TaskHistory history, StoredHistory stored)
{
    private const string LeftOut = "Its task no longer asks it.";
    private const string Lost = "It has lost a Task.WhenAny, and its task fell asleep without awaiting it. "
        + "To keep it open, await it together with the next wait, or set AgentNet:Tasks:WithdrawLostQuestions=false.";

    // The open questions of this attempt, each with the task that the code has got for it.
    private List<(CallOperation Call, Task Task)>? _notAwaitedYet;
    private List<(CallOperation Call, Task Task)>? _awaited;
    private List<RecordedOperation>? _earlier;
    private bool _hasLookedBeforeSleep;

    private TaskHistories Services => history.Services;

    /// <summary>Begins to watch whether the code awaits a question.</summary>
    public void Watch(CallOperation question, Task task)
    {
        if (!history.Options.Tasks.WithdrawLostQuestions) return;

        lock (history.Lock) (_notAwaitedYet ??= []).Add((question, task));
    }

    /// <summary>Called under the lock before the code gets an outcome, which may be the winner of a Task.WhenAny.</summary>
    public void NoteDelivery() => _notAwaitedYet?.RemoveAll(question =>
    {
        var isAwaited = !question.Task.IsCompleted && TaskInternals.IsAwaited(question.Task);
        if (isAwaited) (_awaited ??= []).Add(question);
        return isAwaited || question.Task.IsCompleted;
    });

    /// <summary>Withdraws the questions of earlier attempts that the code has left out, before it asks a new one. Returns false if the task is held.</summary>
    /// <param name="id">The id that the new question will have.</param>
    public async ValueTask<bool> TryReplaceAsync(CallOperation question, string id)
    {
        if (!history.MayHaveRunBefore || question.Begun.IsUnordered) return true;

        List<RecordedOperation> leftOut;
        lock (history.Lock) leftOut = FindLeftOut().FindAll(record => record.Number < question.Record!.Number);
        if (leftOut.Count == 0 || await Services.FindAsync(id, history.CancellationToken) is not null) return true;

        // A held task keeps its open questions. An answer may still arrive while they are withdrawn.
        return await MayIgnoreAnswersAsync(question, await FindAsync(leftOut)) && await MayIgnoreAnswersAsync(question, await WithdrawAsync(leftOut));
    }

    /// <summary>Called under the lock. Returns the work that must be done before the task sleeps, or null if there is none.</summary>
    public Func<Task>? PlanForSleep()
    {
        var leftOut = _hasLookedBeforeSleep || !history.MayHaveRunBefore ? [] : FindLeftOut();
        _hasLookedBeforeSleep = true;

        // If nothing else is open, the code waits for something that the history does not see, and may come back to its questions.
        var lost = _awaited?.FindAll(question => history.Open.Contains(question.Call) && !TaskInternals.IsAwaited(question.Task)) ?? [];
        if (lost.Count == history.Open.Count) lost.Clear();
        _awaited?.RemoveAll(question => question.Task.IsCompleted || lost.Contains(question));
        if (leftOut.Count + lost.Count == 0) return null;

        return async () =>
        {
            if (leftOut.Count > 0) await WithdrawAsync(leftOut);

            // A replay must find the winner of the race before it finds the question withdrawn.
            if (lost.Count == 0 || !await history.WriteAsync()) return;
            foreach (var (call, _) in lost) await CancelAsync(call.SubTaskId!, Lost);
            await Task.WhenAll(lost.Select(question => question.Call.Running));
        };
    }

    /// <summary>A race that has a result has cancelled the questions of its losers.</summary>
    private static bool IsInWonRace(RecordedOperation record) =>
        record.Parent is { } outer && (outer is { Begun.Kind: OperationKind.Race, IsCompleted: true } || IsInWonRace(outer));

    private List<RecordedOperation> FindLeftOut()
    {
        _earlier ??= stored.Operations.FindAll(record =>
            record is { Begun: { Kind: OperationKind.Call, Name: Question.Capability, IsUnordered: false }, End: null } && !IsInWonRace(record));
        _earlier.RemoveAll(record => record.Live is not null || record.IsDropped);
        return [.. _earlier];
    }

    /// <summary>Asking again is harmless after a yes. Any other answer may be a refusal, which a second person must not overrule unnoticed.</summary>
    private async Task<bool> MayIgnoreAnswersAsync(CallOperation question, List<(RecordedOperation Record, TaskInfo Task)> leftOut)
    {
        foreach (var (record, task) in leftOut)
        {
            if (task.State != TaskState.Completed || record.IsInEndedStep || (record.Begun.HasKey && question.Begun.HasKey)) continue;
            if (await Services.Payloads.ReadAsync<Answer>(task.Result, history.CancellationToken) is { Text: Question.Yes or "true" }) continue;

            lock (history.Lock)
            {
                var warning = CodeWarnings.QuestionChanged();
                var goesOn = history.Observer?.IgnoresHolds == true || stored.FindDecision(warning.Code, warning.Subject) is not null;

                // Without its record, the new question can get the earlier answer after `agentnet retry --reuse`.
                Drop(goesOn ? record : question.Record!);
                if (goesOn) continue;

                history.Warnings.Hold(warning);
                return false;
            }
        }

        return true;
    }

    /// <summary>Cancels those that are open, and returns all as they are then. If the code asks a cancelled one later, that is a new question.</summary>
    private async Task<List<(RecordedOperation Record, TaskInfo Task)>> WithdrawAsync(List<RecordedOperation> leftOut)
    {
        var found = await FindAsync(leftOut);
        var open = found.FindAll(question => question.Task.EndedAt == 0);
        foreach (var (_, task) in open) await CancelAsync(task.Request.Id, LeftOut);
        if (open.Count > 0) found = await FindAsync(leftOut);

        lock (history.Lock)
        {
            foreach (var (record, task) in found)
                if (task is { State: TaskState.Cancelled, Problem.Message: LeftOut } && record.Live is null) Drop(record);
        }

        await history.WriteAsync();
        return found;
    }

    public void Drop(RecordedOperation record)
    {
        if (record.IsDropped) return;

        record.IsDropped = true;
        history.Recorder.Append(new HistoryEntry { Amended = new Amendment { Dropped = { record.Number } } });
        history.Pump.Kick();
    }

    private async Task<List<(RecordedOperation Record, TaskInfo Task)>> FindAsync(List<RecordedOperation> questions)
    {
        var byId = questions.ToLookup(record => Tenant.Current.Enter(TaskIds.OfCall(history.TaskId, record.Begun.Slot, 1)));
        var found = await Services.FindAsync(new FindTasks { Ids = { byId.Select(one => one.Key) }, Limit = byId.Count }, history.CancellationToken);
        return [.. found.SelectMany(task => byId[task.Key].Select(record => (record, task.Value)))];
    }

    private Task<int> CancelAsync(string id, string reason) => Retry.WhileUnavailableAsync(
        () => Services.Tasks.CancelAsync(new CancelTasks { TaskId = id, Reason = reason }, history.CancellationToken), history.CancellationToken);
}
