using AgentNet;

[assembly: ErrorCode("payload-sealed", 500, "Payloads are encrypted with a key that the node does not have",
    "Set AgentNet:Seal:Keys to the same keys as on the other nodes.")]
[assembly: ErrorCode("no-public-key", 500, "The program has no key to seal values for that service",
    "Set AgentNet:Seal:PublicKeys:SERVICE to the public key that `agentnet seal keys SERVICE` has printed.")]
[assembly: ErrorCode("wrong-private-key", 500, "A value is sealed for a key that the service does not have",
    "Add the key to AgentNet:Seal:PrivateKeys and retry the task, or correct the sender's AgentNet:Seal:PublicKeys and seal the value again.")]
