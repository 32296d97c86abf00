using AgentNet.Durable.Undo;
using AgentNet.Messages;
using AgentNet.Tasks;
using AgentNet.Tenants;

namespace AgentNet.Durable.Operations;

/// <summary>Calls that are undone, and calls that an undo makes.</summary>
internal sealed partial class CallOperation
{
    /// <summary>Whether the code can use the result.</summary>
    public bool HasResult => _resultType != typeof(object);

    /// <summary>Whether the undos of the sub-task stay valid until this task has completed. See <see cref="SharedUndos"/>.</summary>
    public bool SharesUndos { get; set; }

    /// <summary>Returns the outcome if the sub-task has completed, and otherwise null. A task is undone only after all its sub-tasks have ended.</summary>
    public async Task<Outcome?> FindCompletedAsync()
    {
        if (Record!.End is { Failure: null } end)
        {
            SubTaskId = end.TaskId;
            return await RecallAsync(end);
        }

        var id = IdOf(History.TaskId, History.Run.Task.RetryOf.Count);
        var task = await Services.FindAsync(id, History.CancellationToken) ?? await FindInFailedTasksAsync();
        if (task is not { State: TaskState.Completed }) return null;

        SubTaskId = Tenant.Current.Enter(task.Request.Id);
        return await ReadAsync(task.ToEnded(), wasRead: true);
    }

    /// <summary>Submits the sub-task of an undo. One that has failed before is continued, since nothing else could get the task past this undo.</summary>
    private async Task<TaskInfo?> SubmitForUndoAsync()
    {
        _request.IsOfUndo = true;
        var (first, existing) = (_request.Id, await SubmitAsync());
        while (existing is { State: > TaskState.Completed } && Record!.FailedAfter is not null)
        {
            _request.RetryOf.Insert(0, existing.Request.Id);
            _request.Id = TaskIds.Below(first, $"retry-{_request.RetryOf.Count}");
            existing = await SubmitAsync();
        }

        return existing;
    }
}
