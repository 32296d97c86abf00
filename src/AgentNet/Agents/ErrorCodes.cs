using AgentNet;

[assembly: ErrorCode("unknown-agent", 404, "There is no such agent",
    "List agents with `agentnet agents`.")]
[assembly: ErrorCode("node-unavailable", 409, "The node takes no agents now",
    "Choose another node. `agentnet cluster` shows which ones are up.")]
[assembly: ErrorCode("agent-inactive", 200, "The agent is paused or drained",
    "Resume it with `agentnet agents resume`.")]
[assembly: ErrorCode("too-many-agents", 409, "The cluster has its maximum of agents",
    "Stop workers, make a pool smaller with `agentnet scale`, or raise AgentNet:MaxAgents on all nodes.")]
