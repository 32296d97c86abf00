using AgentNet;

// The codes of AgentNet.Client. They are here because the catalog explains them also in programs without that package.
[assembly: ErrorCode("result-mismatch", 200, "The result of the task does not fit the type that the program requested",
    "Request another type, such as JsonElement. `agentnet agents NAME` shows the schema of the result.")]
[assembly: ErrorCode("no-node", 503, "No node answers",
    "Start one with `agentnet dev`, or name one with --url.")]
[assembly: ErrorCode("certificate-untrusted", 503, "The certificate of the node is not trusted",
    "Name the authority that issued it with --ca or in AGENTNET_CA, and call the node by a name that is in the certificate.")]
