using AgentNet;

[assembly: ErrorCode("agent-error", 200, "The agent's code failed",
    "The message is the agent's own.")]
[assembly: ErrorCode("declined", 200, "Every agent that could do the task has declined it",
    "The message lists their reasons. Change the task, or start an agent that accepts it.")]
[assembly: ErrorCode("postponed", 200, "The agent could not do the task at that moment",
    "Nothing: the task starts again at the time that `agentnet task ID` shows. This does not count as a retry.")]
[assembly: ErrorCode("sub-task-failed", 200, "A sub-task of the agent did not complete",
    "Look at that task first.")]
[assembly: ErrorCode("timed-out", 200, "The attempts took too long",
    "Give the task a longer timeout, or find out why the agent is slow.")]
[assembly: ErrorCode("agent-stopped", 200, "An operator has stopped the agent during the attempt",
    "Nothing: the task was given to another agent.")]
[assembly: ErrorCode("agent-moved", 200, "The agent has moved to a node where nothing is reserved for the task, or out of its region",
    "Nothing: the task starts again where its resources are.")]
[assembly: ErrorCode("node-unfit", 200, "The node of the attempt has lost the store, while other nodes have it",
    "Nothing: the task continues on another node. `agentnet doctor` says what is wrong with the first one.")]
