using AgentNet;

[assembly: ErrorCode("no-such-resource", 422, "No node has what the task needs",
    "`agentnet cluster` shows the resources of the nodes. Ask for less, or add a node that declares more in AgentNet:Resources.")]
[assembly: ErrorCode("quota-too-small", 422, "The task needs more than the whole quota of its tenant",
    "Ask for less, or raise the Resources of the quota in AgentNet:Caps.")]
