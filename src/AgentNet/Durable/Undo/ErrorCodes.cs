using AgentNet;

[assembly: ErrorCode("undo-failed", 200, "An undo keeps failing, so its task is held and the earlier undos wait",
    "Correct the cause, and run `agentnet retry ID`. With --skip-undo the task goes on without this undo, and with --give-up it ends without any more.")]
[assembly: ErrorCode("undo-crashed", 200, "The process has crashed several times while it ran an undo, so its task is held",
    "Look for the cause in the log. Then run `agentnet retry ID`, with --skip-undo or --give-up if the undo must not run again.")]
[assembly: ErrorCode("undo-uncertain", 200, "A step or call of a saga was stopped before it had a result, and is not undone",
    "Check whether it has had its effect. Give each effect a step of its own, and pass no cancellation token to a request that must be undone.")]
[assembly: ErrorCode("undo-missing", 200, "A step or call without an undo has finished while its saga was being stopped, and stays done",
    "Take it back by hand, or complete the task with `agentnet retry ID`, which keeps this work. Give it an undo if it can have one.")]
[assembly: ErrorCode("undo-lost", 200, "An update has removed a tool or its undo, and an open task has used that tool",
    "Keep the tool with its undo until such tasks have ended, or give its successor FormerlyNamed. Otherwise they are held if they fail.")]
[assembly: ErrorCode("undo-dropped", 200, "A task has started over before the losers of its races were undone, so their work stays done",
    "Run a FirstAsync whose branches have undos in a sub-task, which undoes the losers before it ends.")]
[assembly: ErrorCode("undo-unfinished", 409, "A task that is to be forgotten is held or asks a user while it undoes its work",
    "Answer its question or continue it with `agentnet retry ID`, or end it with --give-up. Then send the request again.")]
