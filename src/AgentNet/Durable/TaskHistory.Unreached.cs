using AgentNet.Durable.Operations;
using AgentNet.Durable.Recording;
using AgentNet.Durable.Warnings;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tenants;

namespace AgentNet.Durable;

/// <summary>Calls of earlier attempts that updated code no longer makes, but whose outcomes still count.</summary>
internal sealed partial class TaskHistory
{
    /// <summary>Returns the operations directly inside the step on this thread, or in the method, oldest first.</summary>
    public List<RecordedOperation> ListOperationsHere() => ListOperationsIn(CurrentStep?.Record);

    public List<RecordedOperation> ListOperationsIn(RecordedOperation? step)
    {
        lock (Lock) return _stored.Operations.FindAll(record => record.Parent == step && !record.IsDropped);
    }

    /// <summary>Whether earlier attempts have done work with an undo directly inside a step of this name.</summary>
    public bool HasUndoIn(string step)
    {
        lock (Lock) return _stored.UndoLog.All.Any(work => work.Operation.Parent?.Begun.Name == step);
    }

    /// <summary>Returns the calls among these that this attempt has not made.</summary>
    public List<RecordedOperation> ListUnreachedCalls() =>
        ListOperationsHere().FindAll(record => record is { Begun.Kind: OperationKind.Call, Live: null });

    /// <summary>Keeps a later question with the same words from getting the answer to one inside the step on this thread.</summary>
    public void DropUnreachedQuestions()
    {
        var step = CurrentStep!.Record;
        lock (Lock)
        {
            foreach (var record in _stored.Operations.Where(record => record is { Live: null, Begun.Name: Question.Capability } && IsInside(record)))
                DeadQuestions.Drop(record);
        }

        bool IsInside(RecordedOperation record) => record.Parent is { } outer && (outer == step || IsInside(outer));
    }

    /// <summary>Lets a call of this capability with another input stand for an unreached one.</summary>
    public void ReuseCallsOf(string capability)
    {
        lock (Lock) _stored.AssumeReuse(CodeWarnings.CallChangedCode, capability);
    }

    /// <summary>Returns the newest sub-task of a call, perhaps of a task that this one retries, or null.</summary>
    public async Task<TaskInfo?> FindSubTaskAsync(RecordedOperation call)
    {
        using var awake = KeepAwake(endsByItself: true);
        var ids = Run.Task.RetryOf.Prepend(TaskId)
            .Select(parent => Tenant.Current.Enter(TaskIds.OfCall(parent, call.Begun.Slot, 1))).ToList();
        var found = await Services.FindAsync(new FindTasks { Ids = { ids }, Limit = ids.Count }, CancellationToken);
        return found.Values.MaxBy(task => task.Number);
    }

    /// <summary>Returns an operation that the replay recognizes as this call, and that waits for its sub-task.</summary>
    public async Task<CallOperation> RestoreCallAsync(RecordedOperation call, TaskInfo subTask, Type resultType)
    {
        using var awake = KeepAwake(endsByItself: true);
        var input = await Services.Payloads.ReadAsync(subTask.Request.Input, CancellationToken);
        var request = new TaskRequest(subTask.Request)
        {
            Input = PayloadStore.ToInline(input, subTask.Request.Input.ContentType), ParentId = TaskId,
        };
        request.RetryOf.Clear();
        return new CallOperation(request, call.Begun.Slot, call.Begun.HasKey, hasOwnId: false, resultType)
        {
            Begun = { Identity = call.Begun.Identity }, SharesUndos = request.ParentPool != "",
        };
    }
}
