using A2A;

namespace AgentNet.Gateway.Protocols.A2A;

/// <summary>
/// Notifies a client of each change to its task. If that fails, the coordinator retries it, here or on another node. A retry begins with the
/// current state of the task, so the client misses nothing that still matters. Each subscription counts as a running task of this agent until
/// the observed task ends; `agentnet scale` makes room for more.
/// </summary>
[Agent("push", MaxConcurrency = 100)]
internal sealed class PushAgent(TaskClient tasks, TaskUpdates updates, PushNotifications notifications, IHostApplicationLifetime host)
{
    public const string Capability = ".push";

    [Capability(Capability)]
    public async Task PushAsync(TaskContext context)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(context.CancellationToken, host.ApplicationStopping);
        try
        {
            var begin = await tasks.GetPositionAsync(after: null, end.Token);
            var subscription = await notifications.ReadAsync(context.TaskId, end.Token)
                ?? throw new PermanentTaskException("payload-missing", "The subscription is not in the store. Subscribe again.");
            var task = await tasks.GetAsync(subscription.TaskId, end.Token);
            var events = await tasks.FollowTaskAsync(task.Request.Id, begin, end.Token);
            await foreach (var update in updates.FollowAsync(task, events, subscription.Address, cancellationToken: end.Token))
                await notifications.NotifyAsync(subscription.Config, update.Content, end.Token);
        }
        catch (AgentNetException gone) when (gone.Code == "unknown-task")
        {
            // The observed task was deleted.
        }
        catch (OperationCanceledException) when (host.ApplicationStopping.IsCancellationRequested)
        {
            // Ends the attempt now, so the node does not wait for the end of the observed task before it stops.
            throw new AgentNetException("node-stopping", "This node is stopping. Another one continues.");
        }
    }
}
