using AgentNet;

[assembly: ErrorCode("unknown-workflow", 404, "There is no such workflow",
    "Use the name of one that comes with the node, or send a definition.")]
