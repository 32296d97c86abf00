using AgentNet;

[assembly: ErrorCode("private-address", 422, "The address leads to this machine or a private network",
    "Use a public address, or add the host to AgentNet:PrivateHosts.")]
[assembly: ErrorCode("unknown-host", 422, "The name of the host has no address",
    "Correct the name, or the DNS of the node.")]
[assembly: ErrorCode("tls-required", 500, "Nodes on several machines need certificates",
    "Set AgentNet:Certificate, or AgentNet:Host to 127.0.0.1.")]
[assembly: ErrorCode("certificate-invalid", 500, "A certificate or its authority cannot be used",
    "The message says why. `agentnet certificates create` makes new ones.")]
