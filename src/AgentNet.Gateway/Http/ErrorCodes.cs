using AgentNet;

[assembly: ErrorCode("invalid-json", 400, "The body is not the expected JSON",
    "Correct the position or field that the message names.")]
[assembly: ErrorCode("invalid-query", 400, "A parameter is unknown or invalid",
    "The message names the parameter and the allowed values.")]
[assembly: ErrorCode("content-missing", 410, "A stored input or result is gone",
    "It was deleted with its task or thread. If not, `agentnet audit verify` reports it: restore a backup.")]
[assembly: ErrorCode("store-damaged", 500, "A row of the store cannot be read",
    "Run `agentnet audit verify`, and restore a backup if you need the data.")]
[assembly: ErrorCode("internal-error", 500, "The node has failed unexpectedly",
    "`agentnet logs` shows the exception. Report it as a bug.")]
[assembly: ErrorCode("node-busy", 503, "The node has no memory for another large request",
    "Send it again after the time in Retry-After, or to another node. If this is frequent, give the node more memory.")]
[assembly: ErrorCode("not-json", 415, "The body is not declared as JSON",
    "Send 'Content-Type: application/json'.")]
[assembly: ErrorCode("no-such-path", 404, "There is nothing at this path",
    "See /openapi/v1.json for all paths.")]
[assembly: ErrorCode("port-taken", 500, "Another program listens on this port",
    "Stop it, or choose another port.")]
