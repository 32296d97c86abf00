using AgentNet;

[assembly: ErrorCode("agent-hidden", 500, "The program's own registration of an agent hides the durable one, so its runs would be no tasks",
    "Register the agent before AddAgentNet, and call net.MakeDurable(NAME) instead of net.AddAgent. See docs/start/existing-agent.md.")]
[assembly: ErrorCode("caller-gone", 200, "A run needs tools or options of its call site, and that call has returned or its process has ended",
    "Give MakeDurable or MakeChatClientDurable a factory for the tools, and retry the task. Finished calls are not repeated.")]
[assembly: ErrorCode("run-waits", 409, "A call asks for a typed answer, and its run waits, for example for an approval",
    "The run continues by itself. Set AllowBackgroundResponses to true to get a continuation token, or to false to wait.")]
[assembly: ErrorCode("sent-twice", 200, "A message was sent twice at once, with other options or to another build, and the later run has not begun",
    "Nothing: a caller that waits gets its answer after the first run has ended. Finished calls are not repeated.")]
