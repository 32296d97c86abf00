using AgentNet;

[assembly: ErrorCode("workflow-input-changed", 200, "The task's method ran again, and gave its framework workflow another input than before",
    "Finished executors keep their results. Take times and ids from context.GetUtcNow() and context.NewGuid(), and read other changing data in a step.")]
[assembly: ErrorCode("workflow-failure-ignored", 200, "The task's method has returned, although its framework workflow failed after ResumeAsync",
    "ResumeAsync does not throw. Look for a WorkflowErrorEvent among the events of the run, and throw its exception to retry the task.")]
[assembly: ErrorCode("team-changed", 200, "The conversation began with a team that had other members, ids or edges",
    "Begin a new conversation. To continue the earlier ones, keep their team as it was, and host the changed one under another name.")]
