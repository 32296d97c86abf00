using AgentNet;

[assembly: ErrorCode("not-replayable", 409, "The tasks cannot be replayed",
    "The message says why. A replay needs completed tasks of an agent with a model, whose prompts were recorded. See docs/ai/replay.md.")]
