using AgentNet;

[assembly: ErrorCode("unknown-key", 404, "There is no such key",
    "List the keys with `agentnet state keys`.")]
[assembly: ErrorCode("state-changed", 409, "The key has changed since it was read",
    "Read it again, and decide by its new value.")]
