using AgentNet;

[assembly: ErrorCode("wrong-kind", 409, "The key has a value of another kind",
    "Delete it first, or choose another key.")]
[assembly: ErrorCode("key-reserved", 422, "The cluster uses this key of shared state itself",
    "Choose another key. docs/security.md lists the reserved ones.")]
[assembly: ErrorCode("state-full", 507, "There is no room for more shared state",
    "Delete keys that are no longer needed, or store large data elsewhere and share its location.")]
[assembly: ErrorCode("state-unconfirmed", 504, "Too few nodes have confirmed the write, or the database has not",
    "The write may still take effect, so do not repeat an increment. `agentnet doctor` shows what cannot be reached.")]
[assembly: ErrorCode("state-unavailable", 503, "Too few nodes have answered, or the node has not joined its cluster yet",
    "Try again in a moment. If this lasts, `agentnet doctor` shows what cannot be reached.")]
