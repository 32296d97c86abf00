using AgentNet;

[assembly: ErrorCode("consent-invalid", 400, "The return from an OAuth provider belongs to no open consent of this user",
    "Open the link again, and finish within 15 minutes, signed in as the same user. Only the link that was opened last counts, and only once.")]
