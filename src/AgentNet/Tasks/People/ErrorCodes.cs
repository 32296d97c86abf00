using AgentNet;

[assembly: ErrorCode("question-closed", 409, "The question was answered already, or the answer is no longer needed",
    "List the open questions with `agentnet inbox`.")]
[assembly: ErrorCode("person-required", 401, "The request is for one person, and names none",
    "Sign in to the application, or send a short token. A client that speaks for people sends the header X-AgentNet-Person.")]
