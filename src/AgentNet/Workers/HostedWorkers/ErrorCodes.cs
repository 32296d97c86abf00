using AgentNet;

[assembly: ErrorCode("unknown-worker", 404, "There is no such hosted worker",
    "List them with `agentnet workers`. AgentNet:HostedWorkers adds one.")]
[assembly: ErrorCode("container-failed", 502, "The container of a hosted worker cannot be started",
    "`agentnet workers` says why, and what to do.")]
[assembly: ErrorCode("worker-ended", 200, "The program of a hosted worker ended during the attempt",
    "Nothing: the task was given to another agent, and the program starts again. `agentnet workers` says why it ended.")]
[assembly: ErrorCode("worker-paused", 409, "The hosted worker is paused",
    "Start its programs with `agentnet workers resume`.")]
