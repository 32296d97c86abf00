using AgentNet;

[assembly: ErrorCode("rollout-conflict", 409, "The change does not fit the versions that are running",
    "`agentnet versions` lists them. A program has one rollout at a time, and needs a version that is not withdrawn.")]
[assembly: ErrorCode("not-in-version", 200, "The version that was chosen does not have the agent or capability",
    "Nothing: the task was given to another version. This does not count as a retry.")]
