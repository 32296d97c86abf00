using AgentNet;

[assembly: ErrorCode("attempt-lost", 409, "The task is no longer assigned to this worker",
    "Stop working on it, and fetch the next one. A late result is recorded, but not applied.")]
[assembly: ErrorCode("worker-silent", 200, "The worker did not fetch the task",
    "Nothing: the task was given to another agent. Start a worker if there is none.")]
[assembly: ErrorCode("work-abandoned", 200, "The function of a worker has returned before a step or call that it had begun",
    "Nothing, if that work has lost a race and may be left out. Otherwise wait for it. task.first makes a race without this warning.")]
