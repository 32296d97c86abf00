using System.Text;
using AgentNet.Common;
using AgentNet.Durable.Operations;
using AgentNet.Durable.Recording;
using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tenants;

namespace AgentNet.Durable.Undo;

/// <summary>
/// Sub-tasks that are a part of their parent's work, as the keyed member of a team is. Their undos stay valid until the parent has completed. The parent
/// cannot run code of another program, so it takes such a sub-task back with a second one, which continues its history and runs only its undos.
/// </summary>
internal static class SharedUndos
{
    /// <summary>Tells the coordinator that a task has an undo, and so has each ancestor that shares it. Returns false if one of them is ending.</summary>
    public static async Task<bool> AnnounceAsync(TaskHistories services, TaskRequest task, string pool, CancellationToken stop)
    {
        if (task is { ParentPool: not "", ParentId: not "", TakesBack: false }
            && (await services.FindAsync(task.ParentId, stop) is not { } parent || !await AnnounceAsync(services, parent.Request, task.ParentPool, stop)))
        {
            return false;
        }

        var effect = new BeginEffect { TaskId = Tenant.Current.Enter(task.Id), Pool = pool };
        return (await Retry.WhileUnavailableAsync(() => services.Tasks.AskAsync<EffectAllowed>(effect, stop), stop)).IsAllowed;
    }

    /// <summary>Announces the undos of a completed sub-task that this one continues. Its replay skips the steps that have named them.</summary>
    public static async ValueTask InheritAsync(TaskHistories services, RunAttempt run, string pool, CancellationToken stop)
    {
        if (run is not { Task: { ParentPool: not "", RetryOf: [var earlier, ..] }, Undo: null or { Pool: "" } }) return;
        if (await services.FindAsync(earlier, stop) is { LeavesUndos: true } && await AnnounceAsync(services, run.Task, pool, stop))
            run.Undo = new TaskUndo { Pool = pool };
    }

    /// <summary>Returns an entry for each call of a history whose sub-task must be taken back. All sub-tasks have ended by now.</summary>
    public static async Task<List<HistoryEntry>> FindAsync(TaskHistories services, TaskRequest task, StoredHistory stored, CancellationToken stop)
    {
        var calls = stored.Operations.FindAll(call => call is { Begun.Kind: OperationKind.Call, IsDropped: false });
        if (calls.Count == 0) return [];

        List<string> parents = [task.Id, .. task.RetryOf.Select(Tenant.Current.Enter)];
        List<KeyValuePair<string, TaskInfo>> found = [];
        foreach (var parent in parents) found.AddRange(await services.FindAsync(new FindTasks { ParentId = parent, Limit = int.MaxValue }, stop));

        var byFirstId = found.ToLookup(subTask => CallOperation.SplitId(subTask.Key).First, subTask => (Id: subTask.Key, Info: subTask.Value));
        return
        [
            .. from call in calls
               let newest = parents.SelectMany(parent => byFirstId[TaskIds.OfCall(parent, call.Begun.Slot, 1)])
                   .OrderBy(subTask => subTask.Info.Number).LastOrDefault()
               where newest.Info is { LeavesUndos: true } && !stored.UndoLog.WasUndone(newest.Id)
               select new HistoryEntry { Undo = new UndoEntry { Shared = new Redo { Operation = call.Number, TaskId = newest.Id } } },
        ];
    }

    /// <summary>Runs the undos of a completed sub-task. Returns the task that has done so.</summary>
    /// <param name="undos">The history of the parent's undos.</param>
    public static async Task<TaskInfo> TakeBackAsync(TaskHistory undos, TaskInfo subTask)
    {
        var (services, stop) = (undos.Services, undos.CancellationToken);
        var input = await services.Payloads.ReadAsync(subTask.Request.Input, stop);
        var request = new TaskRequest(subTask.Request)
        {
            Input = PayloadStore.ToInline(input, subTask.Request.Input.ContentType),
            ParentId = undos.TaskId,
            RetryFrom = "",
            Deadline = 0,
            TakesBack = true,
        };
        request.RetryOf.Insert(0, subTask.Request.Id);
        var hash = TaskIds.Hash(Encoding.UTF8.GetBytes($"take back {subTask.Request.Id}"));
        var call = new CallOperation(request, hash, hasKey: true, hasOwnId: false, typeof(JsonElement));

        // A node of 0.3 would take the task for a retry, and return the answer.
        return $"{await undos.RunAsync(call)}" == UndoResult.Undone && await services.FindAsync(call.Record!.End!.TaskId, stop) is { } done
            ? done
            : throw new PermanentTaskException(Problem.UndoFailed, "A node of an earlier release has not run the undos of the agent. Undo its work by hand.");
    }
}
