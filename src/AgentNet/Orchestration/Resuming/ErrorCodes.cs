using AgentNet;

[assembly: ErrorCode("not-retryable", 409, "The task cannot be retried",
    "Only tasks that have failed, timed out, were cancelled or are held can be. A sub-task is retried through its root, which the message names.")]
[assembly: ErrorCode("already-retried", 409, "The task was retried already, with other options",
    "A task has one retry. If that has failed too, or after you have cancelled it, retry that one.")]
[assembly: ErrorCode("confirmation-needed", 409, "The retry would repeat finished work, or not undo what was done after the failure",
    "See what with `agentnet retry ID --dry-run`. Then confirm it with --yes, or \"confirm\": true.")]
[assembly: ErrorCode("dependency-not-retried", 409, "The task depends on another one that has failed",
    "Retry that one first, or both with one filter: `agentnet retry --state failed`.")]
[assembly: ErrorCode("unknown-step", 422, "The task has no such step, call or stage",
    "`agentnet task ID --history` lists their names and numbers.")]
