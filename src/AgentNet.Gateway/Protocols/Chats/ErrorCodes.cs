using AgentNet;

[assembly: ErrorCode("invalid-message", 422, "The chat request has no new message, or one that cannot be used",
    "Send the message as the last of the list, with an id, and its files as data instead of links.")]
[assembly: ErrorCode("message-too-large", 413, "The chat message or its request is too large",
    "Send less text, fewer files or only the new message, or raise MaxTextLength, MaxRequestSize or MaxHistorySize in the options of MapAgentChat.")]
[assembly: ErrorCode("unknown-exchange", 404, "The thread has no such exchange or question",
    "Take the id from the thread's transcript. Threads of other users cannot be reached.")]
[assembly: ErrorCode("not-last-message", 409, "Only the last message of a thread can be edited or answered again",
    "Reload the thread, or send a new message. The finished answer of an agent without a model cannot be replaced.")]
[assembly: ErrorCode("still-undoing", 409, "The answer that a message would replace is still being undone",
    "Send the message again when that exchange has ended. `agentnet task ID` shows what its undo waits for.")]
[assembly: ErrorCode("stream-interrupted", 503, "The stream of an answer has ended early",
    "Resume the stream: the answer itself continues. `agentnet logs` shows the reason.")]
