using AgentNet;

[assembly: ErrorCode("unknown-capability", 422, "No agent offers this capability",
    "Search for one in your own words with `agentnet find \"...\"`, or start an agent that offers it.")]
[assembly: ErrorCode("schema-violation", 422, "The input or result does not fit the capability's schema",
    "The message says which part does not fit. `agentnet agents --json` shows the schema.")]
[assembly: ErrorCode("invalid-id", 422, "The id has characters that are not allowed, or is too long",
    "Use up to 200 letters, digits, '.', '_' and '-'; in keys of the shared state also ':'. The key of a signal is any text that is not empty.")]
[assembly: ErrorCode("invalid-request", 422, "A field of the request is out of range, or contradicts another one",
    "Correct the field that the message names.")]
[assembly: ErrorCode("duplicate-id", 409, "The id belongs to another task or group",
    "Repeat the first request unchanged, or choose another id.")]
[assembly: ErrorCode("task-deleted", 410, "The id belongs to a task that has ended and was deleted",
    "It has expired or was forgotten. Choose another id to do its work again.")]
[assembly: ErrorCode("dependency-unknown", 422, "A task depends on one that does not exist",
    "Submit that one first, or both in one batch.")]
[assembly: ErrorCode("budget-exceeded", 422, "The task has used up its budget, or has too many levels of sub-tasks",
    "Give it a larger budget, or let it ask a user for more.")]
[assembly: ErrorCode("cap-reached", 200, "The tenant or user has used up a quota on tokens or money",
    "Try again in the next day or month, or raise the quota in AgentNet:Caps. `agentnet doctor` shows who has reached it.")]
[assembly: ErrorCode("rate-limited", 429, "The tenant or user has sent more tasks or uploads than a quota allows, or the user has their share of open work",
    "Submit again after the time in Retry-After, or when earlier work has ended. Or raise the quota in AgentNet:Caps, or AgentNet:Tasks:SharePerPerson.")]
[assembly: ErrorCode("price-missing", 422, "A budget or quota is in money, and the model has no prices",
    "Set Models:NAME:InputPrice and Models:NAME:OutputPrice, to 0 if the model is free. Or limit tokens instead.")]
[assembly: ErrorCode("too-deep", 422, "The task has too many levels of sub-tasks",
    "Most likely agents hand the same work to each other: change their instructions or tools. If the depth is intended, raise AgentNet:Tasks:MaxDepth.")]
[assembly: ErrorCode("dependency-cycle", 422, "Tasks wait for each other, or a task has returned to a cluster that it came from",
    "Remove one of the dependencies that the message lists, or one of the capabilities in AgentNet:Uplink:Offer.")]
[assembly: ErrorCode("parent-ended", 409, "The task that submitted this one has ended",
    "Nothing: the result is no longer needed.")]
[assembly: ErrorCode("batch-too-large", 413, "The batch is too large for one message",
    "Submit it in parts.")]
[assembly: ErrorCode("queue-full", 503, "Too many tasks are open, or a message would wait too long",
    "Submit again after the time in Retry-After. `agentnet doctor` says more. Start more nodes, or raise a limit such as AgentNet:Tasks:MaxOpen.")]
[assembly: ErrorCode("too-many-sleeping", 503, "Too many tasks sleep",
    "Cancel some, submit tasks that start soon, or raise AgentNet:Tasks:MaxSleeping.")]
[assembly: ErrorCode("task-started", 409, "The task does not wait for its time to start",
    "It has started already, or its agent has gone to sleep. `agentnet task ID` shows what it does.")]
[assembly: ErrorCode("tenant-full", 429, "The tenant has too many open tasks",
    "Submit again when some have ended, or raise AgentNet:Tenants:NAME:MaxOpen.")]
[assembly: ErrorCode("store-behind", 503, "Tasks end faster than the database stores them",
    "Submit again in a moment. If this lasts, use a faster disk.")]
[assembly: ErrorCode("coordinator-unavailable", 503, "The coordinator is not running",
    "Try again in a moment. If this lasts, `agentnet doctor` says what is wrong: most likely the database does not answer, or its disk is full.")]
[assembly: ErrorCode("coordinator-timeout", 503, "The coordinator does not answer",
    "Repeat the request with the same id. If this lasts, see `agentnet cluster` and `agentnet doctor`.")]
[assembly: ErrorCode("outbox-unconfirmed", 409, "An entry of the outbox may have been sent longer ago than the cluster keeps ids",
    "Retry the entry if its work was not done, and delete it otherwise.")]
[assembly: ErrorCode("events-expired", 410, "These events are no longer kept",
    "Read the current state, then follow the events from now on.")]
[assembly: ErrorCode("unknown-task", 404, "There is no such task",
    "List tasks with `agentnet tasks`. Ended ones are kept for AgentNet:Tasks:Retention, 30 days by default.")]
[assembly: ErrorCode("deadline-passed", 200, "The task had not started by its deadline",
    "Submit it earlier, with a higher priority, or start more agents.")]
[assembly: ErrorCode("cancelled", 200, "The task was cancelled",
    "Submit it under another id if you still need it.")]
[assembly: ErrorCode("dependency-failed", 200, "A task it depends on did not complete",
    "Look at that task first.")]
[assembly: ErrorCode("dependency-skipped", 200, "It was skipped, since a task it depends on did not complete",
    "Look at that task first.")]
[assembly: ErrorCode("node-lost", 200, "The node died during the attempt",
    "Nothing: the task was given to another agent.")]
[assembly: ErrorCode("lease-expired", 200, "The node stopped renewing the lease of the attempt",
    "Nothing: the task was given to another agent.")]
[assembly: ErrorCode("max-crashes-exceeded", 200, "The process of the agent died each time the task ran",
    "Most likely the task causes this. Run it alone with the same input to find out why.")]
[assembly: ErrorCode("attempt-outdated", 200, "Another attempt at the task is ahead of this one",
    "Nothing: the result of the other one counts.")]
