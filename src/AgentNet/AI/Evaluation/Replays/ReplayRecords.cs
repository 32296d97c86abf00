using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tasks.Inputs;

namespace AgentNet.AI.Evaluation.Replays;

/// <summary>
/// Keeps the result for each task as a payload of that task, so that it is sealed, expires and is forgotten with it. Ids include their tenant. The
/// names have no space, so histories and their exports leave them out.
/// </summary>
internal sealed class ReplayRecords(PayloadStore payloads, TaskClient tasks)
{
    private const string Plan = "replay-plan";

    public Task SavePlanAsync(string replayId, ReplayPlan plan, CancellationToken cancellationToken) =>
        payloads.AddAsync(replayId, Plan, JsonSerializer.SerializeToUtf8Bytes(plan, ChatInput.Json), cancellationToken);

    public Task<ReplayPlan?> FindPlanAsync(string replayId, CancellationToken cancellationToken) => FindAsync<ReplayPlan>(replayId, Plan, cancellationToken);

    public Task<ReplayedTask?> FindAsync(string replayId, string taskId, CancellationToken cancellationToken) =>
        FindAsync<ReplayedTask>(taskId, NameOf(replayId), cancellationToken);

    public async Task SaveAsync(string replayId, ReplayedTask result, CancellationToken cancellationToken)
    {
        var (store, name) = (payloads.Patient, NameOf(replayId));
        await store.AddAsync(result.TaskId, name, JsonSerializer.SerializeToUtf8Bytes(result, ChatInput.Json), cancellationToken);

        // The task may have been forgotten while the model answered.
        if (await tasks.FindAsync(new FindTasks { Ids = { result.TaskId }, Limit = 1 }, cancellationToken) is [])
            await store.DeleteAsync(new Payload { Stored = new StoredPayload { Owner = result.TaskId, Hash = name } }, cancellationToken);
    }

    private static string NameOf(string replayId) => $"replay:{replayId}";

    private async Task<T?> FindAsync<T>(string owner, string name, CancellationToken cancellationToken)
        where T : class =>
        await payloads.FindAsync(owner, name, cancellationToken) is { } content ? JsonSerializer.Deserialize<T>(content, ChatInput.Json) : null;
}
