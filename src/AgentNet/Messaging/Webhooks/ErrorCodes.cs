using AgentNet;

[assembly: ErrorCode("unknown-webhook", 404, "The node has no webhook with this name",
    "Add it to the settings of all nodes: AgentNet:Webhooks:NAME.")]
