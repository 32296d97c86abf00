using AgentNet;

[assembly: ErrorCode("standby-disabled", 409, "The cluster has no lease, so a take-over could not stop it",
    "Run `agentnet standby enable SLOT` in the active region.")]
[assembly: ErrorCode("standby-enabled", 409, "The cluster has another standby or lease already",
    "Run `agentnet standby disable` first.")]
[assembly: ErrorCode("standby-behind", 503, "The standby does not receive the writes of the primary in time",
    "Check both PostgreSQL servers, and the connection between them.")]
[assembly: ErrorCode("standby-wrong-server", 409, "The command was run against the wrong PostgreSQL server",
    "Set AgentNet:Database to the standby for `agentnet standby take-over`, and to the primary for `enable` and `disable`.")]
[assembly: ErrorCode("region-active", 409, "The other region still works, and a take-over would lose its newest writes",
    "Stop its nodes first, or accept the loss with --force.")]
[assembly: ErrorCode("standby-cannot-write", 409, "After a take-over, the standby would wait for synchronous standbys that it does not have",
    "Clear synchronous_standby_names on it: pg_basebackup has copied the setting from the other region.")]
