using AgentNet;

[assembly: ErrorCode("payload-too-large", 413, "The input or result is too large",
    "Pass a reference to the data instead.")]
[assembly: ErrorCode("update-unfinished", 409, "Some nodes run an earlier version that could not read this",
    "Update all nodes first. `agentnet cluster` shows their versions.")]
[assembly: ErrorCode("release-too-old", 500, "Another node runs a release that cannot run beside this one",
    "Update all nodes to one of the two releases before this one first, or stop all of them for the update.")]
[assembly: ErrorCode("payload-missing", 200, "A stored input or result is gone",
    "It was deleted with the task it belonged to. Raise AgentNet:Tasks:Retention.")]
[assembly: ErrorCode("store-in-use", 500, "Another cluster uses this store",
    "Join it with --join and the address of one of its nodes, such as http://localhost:8080, or choose another AgentNet:DataFolder.")]
[assembly: ErrorCode("store-deployed", 500, "A node for development uses the store of a deployed cluster",
    "Choose another AgentNet:Database or AgentNet:DatabaseSchema. To add a node on purpose, use another environment than Development, or `agentnet node`.")]
[assembly: ErrorCode("store-unavailable", 500, "The store cannot be opened",
    "The message says why. Give the user who runs the node write access to AgentNet:DataFolder, or start the database.")]
[assembly: ErrorCode("store-format", 500, "The store was written by another build",
    "Use that build, or choose another AgentNet:DataFolder.")]
[assembly: ErrorCode("store-mismatch", 500, "The node uses another store than its cluster",
    "Set AgentNet:Database to the database of the cluster.")]
[assembly: ErrorCode("store-exists", 409, "There is a store already, which is not overwritten",
    "For a backup or its restoration, choose another place. "
    + "For a replicated store, keep the data folder of one node, and move those of the others elsewhere.")]
[assembly: ErrorCode("program-missing", 500, "A required program is not installed",
    "Install the program that the message names.")]
