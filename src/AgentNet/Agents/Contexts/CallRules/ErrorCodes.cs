using AgentNet;

[assembly: ErrorCode("rule-unmatched", 500, "A call rule names a tool that the program does not have, so the node does not start",
    "Correct the name, attach the rule to its function with `WithCallRule`, or use `MarkToolsOptional`. See docs/secure/call-rules.md.")]
