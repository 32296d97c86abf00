using AgentNet;

[assembly: ErrorCode("signal-missing", 200, "A stage of a workflow has waited for a signal that did not come in time",
    "Send the signal earlier, or give the stage a longer 'timeout'. With 'otherwise', the run continues without the signal.")]
[assembly: ErrorCode("map-source-invalid", 200, "The map of a stage does not refer to a list",
    "Change the earlier stage to return a list there, or correct the reference.")]
[assembly: ErrorCode("template-unresolved", 200, "A reference in the input points to a missing value",
    "Correct the reference that the message names: ${...} in a workflow, or {\"$from\":...} in a task.")]
[assembly: ErrorCode("node-stopping", 200, "The node was stopped during a workflow",
    "Nothing: the run continues on another node.")]
