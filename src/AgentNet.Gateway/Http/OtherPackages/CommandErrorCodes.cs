using AgentNet;

// The codes of the command agentnet. They are here because the catalog explains them also in programs without that package.
[assembly: ErrorCode("interrupted", 200, "The command was interrupted",
    "Submitted tasks continue. Run the same command again to see how they end.")]
[assembly: ErrorCode("file-unavailable", 500, "A file or folder cannot be read or written",
    "The message says which one, and why. Correct its name, or give the user who runs the command access to it.")]
[assembly: ErrorCode("approval-needed", 403, "Tools of a server must be approved before agents use them",
    "Read their descriptions, then repeat the command with --yes.")]
[assembly: ErrorCode("ambiguous-task", 409, "The ids of several tasks begin with this prefix",
    "The message lists them. Type more of the id.")]
[assembly: ErrorCode("unknown-code", 404, "No error has this code",
    "List all with `agentnet explain`.")]
