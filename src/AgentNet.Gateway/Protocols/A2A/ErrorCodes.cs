using AgentNet;

[assembly: ErrorCode("push-failed", 200, "A client did not accept a notification",
    "Nothing, if the client was unavailable for a moment: delivery is retried. Otherwise correct the address that it has given.")]
