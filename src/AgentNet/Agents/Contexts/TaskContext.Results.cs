using AgentNet.Durable;
using AgentNet.Durable.Operations;
using AgentNet.Messages;

namespace AgentNet;

/// <summary>Results of other tasks.</summary>
public sealed partial class TaskContext
{
    /// <summary>Waits for the result of another task, such as one that this task depends on.</summary>
    /// <exception cref="SubTaskException">The task has failed, has timed out, or was cancelled.</exception>
    public async Task<TResult?> ResultOfAsync<TResult>(string taskId)
    {
        var name = $"result of {taskId}";
        return (TResult?)await TaskHistory.RunAsync(new RequestOperation(name, HashOf(name, []), typeof(TResult), ReadResultAsync));

        async Task<ReadOnlyMemory<byte>> ReadResultAsync(string slot, CancellationToken stop)
        {
            var id = _run.Task.FindStoredId(taskId);
            var ended = await _tasks.WaitAsync(id, stop);
            if (ended.State == TaskState.Completed) return await _payloads.ReadAsync(ended.Result, stop);

            var task = await TaskHistory.Services.FindAsync(id, stop);
            throw new SubTaskException(taskId, task?.Request.Capability ?? "deleted", ended);
        }
    }
}
