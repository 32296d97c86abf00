using AgentNet;

[assembly: ErrorCode("connection-failed", 502, "The server to connect to does not answer",
    "Check its address, and whether it speaks MCP or A2A over HTTP; a plain service must be healthy. If it needs a key, set Connections:NAME:Key.")]
[assembly: ErrorCode("unknown-connection", 404, "There is no such connection",
    "List them with `agentnet connect`.")]
[assembly: ErrorCode("tool-failed", 200, "A tool of a connected server failed",
    "The message is the server's own.")]
[assembly: ErrorCode("scope-missing", 200, "A user has consented again, and their token still lacks a scope that the tool needs",
    "They must grant all scopes at the provider, and the provider must allow them for this client. A new task asks again.")]
