using AgentNet;

[assembly: ErrorCode("question-closed", 409, "The question was answered already, or the answer is no longer needed",
    "List the open questions with `agentnet inbox`.")]
[assembly: ErrorCode("person-required", 401, "The request is for one user, and names none",
    "Sign in to the application, or send a short token. A client that speaks for users sends the header X-AgentNet-Person.")]
[assembly: ErrorCode("edit-not-allowed", 422, "The approval changes an argument that may not be changed, and its question stays open",
    "Approve the call as it is, or deny it with a reason. `ApprovedBy` names the parameters that can be edited.")]
[assembly: ErrorCode("four-eyes", 403, "The approval needs a known user who has not approved the same call, and its question stays open",
    "Let a colleague with the role answer. A client with a key can only deny, unless it speaks for a user. See docs/durable/approvals.md.")]
[assembly: ErrorCode("invalid-answer", 422, "The answer does not fit the fields of its question, which stays open",
    "The message names the field. `agentnet inbox ID` shows all fields, and GET /v1/inbox has their JSON Schema.")]
[assembly: ErrorCode("consent-declined", 200, "The user has declined to connect the account that a task needs",
    "A new task asks them again.")]
[assembly: ErrorCode("token-missing", 200, "A task needs the access token of its user, and cannot ask for one",
    "Add the OAuth settings to Connections:NAME in a web application, or supply the token from an IAccessTokenSource.")]
