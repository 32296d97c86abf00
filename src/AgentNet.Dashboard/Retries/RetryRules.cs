using AgentNet.Messages;
using AgentNet.Orchestration.Resuming;

namespace AgentNet.Dashboard.Retries;

internal static class RetryRules
{
    /// <summary>Whether pages offer a retry. A sub-task is retried through its root, and tasks of the network itself are never retried.</summary>
    public static bool CanRetry(TaskInfo task) => RetryRequests.HasFailed(task) && task.Request.ParentId == "" && !RetryRequests.IsOfNetwork(task.Request);
}
