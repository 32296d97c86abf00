using AgentNet.Messages;

namespace AgentNet.Orchestration.Resuming;

/// <summary>Knows a reason, beyond its state, why a failed task must not be retried.</summary>
internal interface IRetryCheck
{
    /// <summary>Returns the reason and what to do instead, or null if the task may be retried.</summary>
    Task<string?> FindObstacleAsync(TaskInfo failed, CancellationToken cancellationToken);
}
