using AgentNet;

[assembly: ErrorCode("join-failed", 500, "No node answers at the address to join",
    "Start one there, or leave AgentNet:Join out.")]
[assembly: ErrorCode("service-mismatch", 500, "The cluster has other agents for the same service and version",
    "Give the program another AgentNet:Service, or a newer AgentNet:Version.")]
[assembly: ErrorCode("agent-taken", 409, "Another service has an agent of this name",
    "Add yours under another name: AddAgent<Greeter>(\"second-greeter\").")]
[assembly: ErrorCode("node-waiting", 503, "The node waits until another instance has stopped",
    "Repeat the request: the node takes over once the other instance has stopped. `agentnet doctor` says what it waits for.")]
