using AgentNet.AI.Inspection;
using AgentNet.Tenants;

namespace AgentNet.Testing;

/// <summary>A task in a <see cref="TestNetwork"/>.</summary>
public sealed class TestTask<TResult>
{
    private readonly TestNetwork _network;

    internal TestTask(TestNetwork network, string id)
    {
        _network = network;
        Id = id;
    }

    /// <summary>The id of the task, with its tenant.</summary>
    public string Id { get; }

    /// <summary>What has happened to the task and its sub-tasks so far.</summary>
    public string Timeline => _network.PrintTimeline(Id);

    /// <summary>Skips time until the task has ended, and returns its result.</summary>
    /// <exception cref="TestNetworkException">The task has failed, is held, or waits for a signal or an answer that nothing will send.</exception>
    public async Task<TResult> ResultAsync()
    {
        TaskInfo task = null!;
        await _network.RunUntilAsync(async () => (task = await FindAsync()) is { EndedAt: > 0 } or { IsHeld: true });
        if (task.State == TaskState.Completed) return (await _network.Tasks.ReadAsync<TResult>(task.Result))!;

        var name = $"The task '{task.Request.Capability}'";
        if (task is { EndedAt: 0, IsHeld: false })
            throw _network.Fail($"{name} will not end: it waits for a signal, a user or a held task, and nothing but schedules is due.", Id);
        throw _network.Fail($"{name} {(task.IsHeld ? "is held" : $"has ended with {task.Problem?.Code}")}: {task.Problem?.Message}", Id, task.Problem);
    }

    /// <summary>Returns the task as it is now, with its state, attempts, progress and the signals that it waits for. No time passes.</summary>
    public async Task<TaskInfo> GetAsync()
    {
        await _network.SettleAsync();
        return await FindAsync();
    }

    /// <summary>Cancels the task and its sub-tasks.</summary>
    public async Task CancelAsync()
    {
        using (Tenant.UseTrusted("")) await _network.Tasks.CancelAsync(new CancelTasks { TaskId = Id });
        await _network.SettleAsync();
    }

    /// <summary>Returns the same text as `agentnet task ID --export`, for <see cref="TestNetwork.ReplayAsync"/>.</summary>
    public async Task<string> ExportAsync()
    {
        await _network.SettleAsync();
        using (Tenant.UseTrusted(TenantId.TenantOf(Id)))
            return await _network.Services.GetRequiredService<HistoryExporter>().ExportAsync(Id, CancellationToken.None);
    }

    internal async Task<TaskInfo> FindAsync()
    {
        using (Tenant.UseTrusted("")) return await _network.Tasks.GetAsync(Id);
    }
}
