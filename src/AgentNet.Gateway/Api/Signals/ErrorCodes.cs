using AgentNet;

[assembly: ErrorCode("signature-invalid", 401, "The request to a webhook has no valid signature",
    "Compare AgentNet:Webhooks:NAME:Secret with the secret of the service that sends the events, and the clocks of both.")]
