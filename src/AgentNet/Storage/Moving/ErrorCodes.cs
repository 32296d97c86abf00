using AgentNet;

[assembly: ErrorCode("store-moved", 500, "The store has moved, and this copy is outdated",
    "Name the new place in AgentNet:Database or AgentNet:DataFolder. If the new store is lost, `agentnet move reopen` makes this copy usable again.")]
[assembly: ErrorCode("store-incomplete", 500, "The store is an unfinished copy",
    "Let `agentnet move` or `agentnet restore` finish, or run the same command again.")]
[assembly: ErrorCode("copy-failed", 500, "A store could not be copied to its new place",
    "Correct what the message names, and run the same command again. It keeps the rows that it has copied.")]
