using AgentNet.History.Operations;

namespace AgentNet;

/// <summary>Results of other tasks.</summary>
public sealed partial class TaskContext
{
    /// <summary>Waits for the result of another task, such as one that this task depends on.</summary>
    public async Task<TResult?> ResultOfAsync<TResult>(string taskId)
    {
        var name = $"result of {taskId}";
        return (TResult?)await TaskHistory.RunAsync(new RequestOperation(name, HashOf(name, []), typeof(TResult), ReadResultAsync));

        async Task<ReadOnlyMemory<byte>> ReadResultAsync(string slot, CancellationToken stop) =>
            await _payloads.ReadAsync((await _tasks.WaitAsync(_run.Task.FindStoredId(taskId), stop)).Result, stop);
    }
}
