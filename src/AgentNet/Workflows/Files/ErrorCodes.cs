using AgentNet;

[assembly: ErrorCode("invalid-workflow", 422, "The workflow file has errors",
    "The message names the line and column of each. docs/durable/workflows.md shows the format.")]
[assembly: ErrorCode("invalid-input", 422, "An input of the workflow is missing or does not fit",
    "Correct the input that the message names.")]
