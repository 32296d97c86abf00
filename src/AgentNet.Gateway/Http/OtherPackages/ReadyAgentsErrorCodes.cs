using AgentNet;

// The codes of AgentNet.Agents and AgentNet.Models. They are here because the catalog explains them also in programs without those packages.
[assembly: ErrorCode("not-calculable", 200, "The expression has no value",
    "Correct it where the message says. `agentnet agents calculator` shows what it may contain.")]
[assembly: ErrorCode("code-failed", 200, "The code that run-code ran has an error",
    "Correct it where the message says: (code:2:8) is line 2, character 8.")]
[assembly: ErrorCode("code-limit", 200, "The code that run-code ran has exceeded a limit",
    "Correct endless loops and recursion, and let the code work on less data at a time. If it needs more, raise the setting that the message names.")]
[assembly: ErrorCode("not-readable", 200, "A file cannot be read as text",
    "The message says why. Save it as text, or leave it out.")]
[assembly: ErrorCode("path-refused", 200, "The agent may not use this file or folder",
    "Name one below ReadyAgents:ReadRoots to read, or ReadyAgents:WriteRoots to write, or add its folder there.")]
[assembly: ErrorCode("not-indexed", 200, "The folder has no search index on this machine",
    "Make one with `agentnet run corpus-report --input FOLDER`, or with the capability search.index.")]
[assembly: ErrorCode("nothing-readable", 200, "No file of the folder could be read",
    "The report has the reason for each. Save them in a supported format, such as PDF, DOCX or plain text.")]
[assembly: ErrorCode("index-format", 200, "The search index was made by another version",
    "Delete the file that the message names, and index the folder again.")]
[assembly: ErrorCode("model-failed", 200, "The language model gave no answer",
    "The message says why. The task has used its retries, or has waited for AgentNet:Tasks:MaxModelWait. `agentnet config show Models` shows the model.")]
[assembly: ErrorCode("model-refused", 200, "The language model refused the request",
    "Correct what the message names: the key, the account's credit, the model's name, or the question. Trying again would not help.")]
[assembly: ErrorCode("agent-loops", 200, "The language model made the same call again and again",
    "Look at the call and its result with `agentnet task ID`, and correct the agent's instructions or the tool.")]
[assembly: ErrorCode("context-exceeded", 200, "The text is too long for the context of the language model",
    "Send a shorter text, or use a model with a larger context. For Ollama, raise OLLAMA_CONTEXT_LENGTH.")]
[assembly: ErrorCode("answer-cut-off", 200, "The answer of the language model reached its maximum length",
    "Ask for a shorter answer, or raise the maximum.")]
[assembly: ErrorCode("workflow-input-changed", 200, "The task's method ran again, and gave its framework workflow another input than before",
    "Take times and ids from context.GetUtcNow() and context.NewGuid(), and read other changing data in a step.")]
[assembly: ErrorCode("workflow-failure-ignored", 200, "The task's method has returned, although its framework workflow failed after ResumeAsync",
    "ResumeAsync does not throw. Look for a WorkflowErrorEvent among the events of the run, and throw its exception to retry the task.")]
[assembly: ErrorCode("team-changed", 200, "A node of 0.3 could not continue a thread that began with a team of other members, ids or edges",
    "Send the message again once all nodes run 0.4 or later, which rebuild the thread from its messages.")]
[assembly: ErrorCode("session-rebuilt", 200, "A changed agent cannot read its earlier sessions, so its threads go on from their messages",
    "Nothing, unless providers, executors or functions keep data in the session that must survive. Keep such data in a store of your own.")]
[assembly: ErrorCode("port-unanswered", 200, "A hosted team has stopped at a RequestPort, where no user is asked",
    "Use a function that needs approval, or run the workflow with RunWorkflowAsync and answer its requests.")]
