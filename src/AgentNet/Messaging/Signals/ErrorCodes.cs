using AgentNet;

[assembly: ErrorCode("signals-full", 503, "Too many signals are kept, for which no task waits",
    "Delete some with `agentnet signals delete`, keep them for a shorter time, or raise AgentNet:Signals:MaxKept.")]
[assembly: ErrorCode("unknown-signal", 404, "No signal with this id is kept",
    "List them with `agentnet signals`. A task may have taken it, or it has expired.")]
[assembly: ErrorCode("signal-mismatch", 200, "The content of a signal does not fit the type that the agent expects",
    "The message says what does not fit. Send a correct signal, and continue the task with `agentnet retry ID --from NAME/KEY`. Without --from, it gets the wrong signal again.")]
