using AgentNet.Agents;
using AgentNet.Durable;
using AgentNet.Durable.Operations;
using AgentNet.Tasks;

namespace AgentNet;

/// <summary>Durable messages from a running task, which its history records like calls.</summary>
public sealed partial class TaskContext
{
    private protected override async Task<T> SendOnceAsync<T>(string call, byte[] content, Func<string, Task<T>> send)
    {
        return (T)(await TaskHistory.RunAsync(new RequestOperation(call, HashOf(call, content), typeof(T), SendAsync) { Input = content }))!;

        // A retry uses the ids of the task that failed first, so it does not send a message again that its history lacks.
        async Task<ReadOnlyMemory<byte>> SendAsync(string slot, CancellationToken stop) =>
            JsonSerializer.SerializeToUtf8Bytes(await send(TaskIds.OfCall(Request.RetryOf.LastOrDefault() ?? TaskId, slot, 1)), AgentJson.Options);
    }

    private protected override async Task<AgentNetException> RecordRefusalAsync(string type, AgentNetException refusal) =>
        MayCall(type) ? refusal : await RefuseAsync(type);
}
