using AgentNet;

[assembly: ErrorCode("not-carried", 200, "A task reads a claim, token or option of its caller that was not stored with it",
    "Add net.CarryClaims(...) or net.CarryTokens(), as the message says. See docs/secure/caller.md.")]
