using AgentNet;

[assembly: ErrorCode("check-failed", 200, "The check before a deployment could not run",
    "The message says why. Give the program the settings of the live cluster: its store, its service and its keys.")]
[assembly: ErrorCode("check-refused", 200, "The code of a task has tried something that a check does not allow",
    "Move requests, messages and the use of shared state into steps, which a replay skips.")]
