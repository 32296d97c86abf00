using AgentNet.Client;

namespace AgentNet;

/// <summary>Continues failed and held tasks.</summary>
public sealed partial class AgentNetHttpClient
{
    /// <summary>
    /// Continues a failed task as a new task that keeps its finished work, or wakes a held task. Wait for <see cref="RemoteRetry.RetryId"/> to get the
    /// result. A task has one retry: a repeated call returns the same.
    /// </summary>
    public Task<RemoteRetry> RetryAsync(string taskId, RemoteRetryOptions? options = null, CancellationToken cancellationToken = default) =>
        AboutAsync(taskId, () => SendAsync(
            HttpMethod.Post, $"{PathOf(taskId)}/retry", options ?? new(), ApiJson.Default.RemoteRetryOptions, ApiJson.Default.RemoteRetry, cancellationToken));

    /// <summary>Returns the calls, steps and waits of a task in the order in which they began, or the stages of a workflow.</summary>
    public Task<IReadOnlyList<RemoteOperation>> GetHistoryAsync(string taskId, CancellationToken cancellationToken = default) => AboutAsync(taskId, async () =>
        (await Connection.ReadAsync(new NodeRequest(HttpMethod.Get, $"{PathOf(taskId)}/history"), ApiJson.Default.TaskHistory, cancellationToken))!.Operations);

    /// <summary>Returns the input of a task, of any size.</summary>
    public Task<T?> GetInputAsync<T>(string taskId, CancellationToken cancellationToken = default) => AboutAsync(taskId, async () => Read<T>(
        await Connection.ReadAsync(new NodeRequest(HttpMethod.Get, $"{PathOf(taskId)}/input"), ApiJson.Default.JsonElement, cancellationToken), "input"));
}
