using AgentNet;

[assembly: ErrorCode("unknown-member", 404, "There is no such node",
    "List the nodes with `agentnet cluster`.")]
