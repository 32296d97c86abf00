using AgentNet;

[assembly: ErrorCode("invalid-setting", 500, "The configuration is wrong",
    "The message names the key. `agentnet config show` lists all with their values.")]
