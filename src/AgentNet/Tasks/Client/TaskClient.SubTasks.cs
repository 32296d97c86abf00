using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Tenants;

namespace AgentNet.Tasks;

/// <summary>The waits of a running task for its sub-tasks. The feed ends them early, and the requests in between find what it has missed.</summary>
public sealed partial class TaskClient
{
    private static readonly TimeSpan FirstPauseDelay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxUrgentPauseDelay = TimeSpan.FromSeconds(2);

    /// <summary>Waits until a task has ended. Returns null as soon as it or one of its sub-tasks sleeps or asks a person.</summary>
    /// <param name="isOpen">Whether the task was accepted a moment ago, so that this node cannot have missed its end.</param>
    /// <param name="isUrgent">Whether a person waits for the answer, which is worth more requests.</param>
    internal async Task<TaskEnded?> WaitUnlessPausedAsync(string taskId, bool isOpen, bool isUrgent, CancellationToken cancellationToken)
    {
        // Most tasks end soon. One that takes long is asked less often.
        var longest = isUrgent ? MaxUrgentPauseDelay : PollInterval;
        for (var time = isOpen && !isUrgent ? FirstPauseDelay : FeedTimeout; ; time = 2 * time < longest ? 2 * time : longest)
        {
            if (await results.WaitAsync(Tenant.Current.Enter(taskId), time, cancellationToken) is { } ended) return Tenant.Current.Leave(ended);

            var task = await Retry.WhileUnavailableAsync(() => GetAsync(taskId, cancellationToken), cancellationToken);
            if (task.EndedAt > 0) return task.ToEnded();
            if (task.PausedSince > 0) return null;
        }
    }

    /// <summary>Whether a running task must not continue yet, since its agent or one of its limits has no room.</summary>
    internal async Task<bool> WaitsForPlaceAsync(string taskId, CancellationToken cancellationToken) =>
        format.CanUse(Feature.Places) && (await Retry.WhileUnavailableAsync(() => GetAsync(taskId, cancellationToken), cancellationToken)).WaitsForPlace;

    /// <summary>Waits until a running task, whose last sub-task has ended, may continue.</summary>
    internal async Task WaitForPlaceAsync(string taskId, CancellationToken cancellationToken)
    {
        while (true)
        {
            // Begins before the request, so that no news is missed in between.
            var changed = results.WaitAsync(Tenant.Current.Enter(taskId), PollInterval, CancellationToken.None);
            if (!await WaitsForPlaceAsync(taskId, cancellationToken)) return;

            await changed.WaitAsync(cancellationToken);
        }
    }

    /// <summary>Changes the store to the format in which sleeping trees leave the coordinator's memory, once all nodes know it.</summary>
    internal Task AllowSleepingTreesAsync(CancellationToken cancellationToken) =>
        Retry.WhileUnavailableAsync(() => Task.FromResult(format.TryUse(Feature.SleepingTrees)), cancellationToken);
}
