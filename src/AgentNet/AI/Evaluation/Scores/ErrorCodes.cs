using AgentNet;

[assembly: ErrorCode("not-scorable", 409, "The task cannot be scored",
    "Wait until the task has ended. Scores of the program need a completed task, and AddScore or AddEvaluator for its capability.")]
