using AgentNet;

[assembly: ErrorCode("no-result", 404, "The task has no result",
    "Wait until it is completed. A failed task has a problem instead.")]
