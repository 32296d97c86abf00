using AgentNet;

[assembly: ErrorCode("unknown-group", 404, "There is no such group",
    "List groups with `agentnet groups`. Ended ones are kept for AgentNet:Tasks:Retention.")]
[assembly: ErrorCode("group-ended", 409, "The group has ended",
    "Create another one. Its history can still be read.")]
[assembly: ErrorCode("unknown-call", 404, "The group has no such call for bids",
    "List its calls with `agentnet groups show`.")]
[assembly: ErrorCode("illegal-move", 409, "The rules of a call for bids do not allow this now",
    "The message names the rule. `agentnet groups show` has the state of the call and its bids.")]
