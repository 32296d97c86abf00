using AgentNet;

[assembly: ErrorCode("held", 200, "The task waits for a correction of its code, and repeats nothing meanwhile",
    "The message says what is wrong. After an update of the program, the task tries again by itself. "
    + "A call that has changed also needs `agentnet retry ID` with --reuse or --again.")]
[assembly: ErrorCode("call-changed", 200, "The task's method ran again, and made a call with another input than before",
    "Take times and ids from context.GetUtcNow() and context.NewGuid(), read other changing data in a step, or give the call a key. "
    + "With AgentNet:Tasks:ChangedCalls=hold, the task is held instead of making the call again: "
    + "`agentnet retry ID --reuse` then gives it the earlier result, and `--again` makes the call.")]
[assembly: ErrorCode("sleep-swallowed", 200, "The task's method has caught TaskSleepsException and gone on",
    "Let it pass: catch (Exception error) when (error is not TaskSleepsException).")]
[assembly: ErrorCode("step-name-reused", 200, "Two steps of a task have the same name, so only the first one runs",
    "Give each step a name of its own, or use context.Steps.EachAsync, which runs at each use.")]
[assembly: ErrorCode("result-unreadable", 200, "The result of a step or call is not the same when it is read back from JSON",
    "Return a record, or a class whose properties have setters, and declare exact types. The message names the field that gets lost.")]
[assembly: ErrorCode("failure-unreadable", 200, "The exception of a step is not the same in a replay, since a part of it cannot be stored",
    "If a catch clause looks at the field that the message names, catch the exception inside the step, and return a result instead.")]
[assembly: ErrorCode("stored-data-mismatch", 200, "The stored input or result of a task no longer fits its code",
    "Run a version that accepts the field that the message names, for example with [JsonPropertyName]. The task then goes on by itself.")]
[assembly: ErrorCode("failure-retried", 200, "A step has run again although the code had reacted to its failure",
    "Check what the reaction has done, such as a refund or another payment. To end the task after it, throw a PermanentTaskException. "
    + "If the step is the cause, pass its exception as InnerException. With AgentNet:Tasks:ChangedCalls=hold, a caught failure stays.")]
[assembly: ErrorCode("work-replaced", 200, "The task's method ran again, left out earlier work, and did other work instead",
    "Check whether both may have happened, such as shipping and cancelling. Read data that decides between two ways in a step. "
    + "After an update that replaces or renames a step or call, the warning is expected.")]
[assembly: ErrorCode("history-long", 200, "The task has made so many calls, steps and waits that it wakes slowly",
    "Call context.StartOverAsync(input) from time to time, or move parts of the work into sub-tasks.")]
[assembly: ErrorCode("agent-broken", 200, "The factory or constructor of an agent has thrown, so a task that has begun its work is held",
    "The log of the node has the exception. Correct the build or its settings, or roll it back. The task tries again by itself.")]
