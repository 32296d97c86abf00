using AgentNet;

[assembly: ErrorCode("file-too-large", 413, "A file of a message is too large, or the message has too many files",
    "Send smaller or fewer files. The option MaxFileSize of the agent sets the size, and the provider of its model may allow less.")]
[assembly: ErrorCode("file-unsupported", 415, "The agent cannot read a file of this type",
    "Send one of the types that the message names. The option FileTypes of the agent lists them.")]
[assembly: ErrorCode("thread-deleted", 410, "The thread was deleted before the agent could write to it",
    "Nothing is written to a deleted thread. To begin a new one, send the message with another id and a title.")]
[assembly: ErrorCode("unknown-file", 404, "The thread has no such file",
    "Take the id from the transcript. Files are deleted with their thread.")]
