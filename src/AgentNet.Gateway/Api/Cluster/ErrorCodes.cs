using AgentNet;

[assembly: ErrorCode("unknown-service", 404, "No program with this name is registered",
    "The message lists the names. "
    + "A program is registered as soon as it has run once, "
    + "and removed when it has not run for AgentNet:Health:ForgetAfter, unless AgentNet:Health:KeepServices names it.")]
[assembly: ErrorCode("unknown-region", 404, "There is no such shard region",
    "List the regions with `agentnet pbm cluster-sharding regions`.")]
[assembly: ErrorCode("unknown-actor", 404, "The node has no such actor",
    "List its actors with `agentnet pbm actor hierarchy`.")]
[assembly: ErrorCode("already-member", 409, "The node belongs to a cluster already",
    "To move it to another one, stop it and start it with --join.")]
[assembly: ErrorCode("still-busy", 504, "The node still has running tasks",
    "It accepts no new ones. Repeat the request to keep waiting.")]
