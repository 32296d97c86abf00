using AgentNet;

[assembly: ErrorCode("too-many-requests", 429, "The client sends too many requests",
    "Wait as long as Retry-After says. Submit many tasks as a batch, or raise Gateway:RequestsPerSecond.")]
[assembly: ErrorCode("sign-in-required", 401, "The request carries no valid key or token",
    "Send 'Authorization: Bearer KEY' with one of Gateway:ApiKeys. For a token, the message says what it lacks.")]
[assembly: ErrorCode("read-only", 403, "The key or token can read, but not change anything",
    "Use one of Gateway:ApiKeys, or a token with the role 'full'.")]
[assembly: ErrorCode("not-allowed", 403, "The client or the task may not do this",
    "The message says what would allow it: "
    + "another role or a longer list Gateway:Clients:NAME:May, as docs/security.md shows, or a longer list `only` of the task.")]
[assembly: ErrorCode("client-blocked", 403, "The client is blocked on all nodes",
    "If it should use the cluster again, let an administrator run `agentnet clients unblock`.")]
[assembly: ErrorCode("unknown-client", 404, "There is no such client",
    "List them with `agentnet clients`.")]
[assembly: ErrorCode("api-key-missing", 403, "The node has no way to sign in, so it serves only programs on its own machine",
    "Set Gateway:ApiKeys or Gateway:JwtAuthority to serve others.")]
[assembly: ErrorCode("api-closed", 403, "The API has no keys, and the environment is not Development",
    "Set Gateway:ApiKeys, or Gateway:AllowWithoutKeys=true to give all programs on the node's machine full access. "
    + "To develop, start the program with --environment Development.")]
[assembly: ErrorCode("https-required", 403, "The connection is not encrypted",
    "Use HTTPS, or set Gateway:BehindProxy if a proxy encrypts.")]
[assembly: ErrorCode("host-refused", 421, "The request names another host",
    "Call the node as localhost.")]
[assembly: ErrorCode("origin-refused", 403, "A web page of another site made the request",
    "Call from a program, or from a page of this node.")]
[assembly: ErrorCode("token-expired", 401, "The short token of the user has expired",
    "Get a new one from the application's backend, and repeat the request. Tasks that have begun go on.")]
[assembly: ErrorCode("client-suspended", 429, "The node has suspended the client or user for unusual behaviour",
    "Wait as long as Retry-After says. `agentnet audit --action threats` shows the reason, and Gateway:Threats has the thresholds.")]
[assembly: ErrorCode("certificate-refused", 401, "The client's certificate is unknown, has expired, or is not only for clients",
    "The message says which. `agentnet clients create NAME --new-cert DIR` creates a certificate, and prints the settings for the nodes.")]
