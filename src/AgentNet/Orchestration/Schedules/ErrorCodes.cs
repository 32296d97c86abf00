using AgentNet;

[assembly: ErrorCode("invalid-schedule", 422, "The schedule has no due times, or can mean different ones",
    "The message names what is wrong in the expression or the time zone, and has an example. "
    + "`agentnet schedule next \"0 7 * * MON-FRI\"` shows the times of an expression.")]
[assembly: ErrorCode("unknown-schedule", 404, "There is no such schedule",
    "List them with `agentnet schedule`.")]
[assembly: ErrorCode("schedule-declared", 409, "A program has the schedule in its code or settings",
    "Change it there, or pause it.")]
[assembly: ErrorCode("schedules-full", 507, "There are too many schedules",
    "Remove those that are no longer needed, or let one schedule submit several tasks.")]
