using AgentNet;

[assembly: ErrorCode("not-durable", 200, "A part of an agent or team runs again after a crash or a sleep",
    "The message names the part and the remedy. Usually a chat client needs `.AsDurable()`. See docs/ai/teams.md.")]
[assembly: ErrorCode("failure-swallowed", 200, "A team inside a method has hidden the failure of a member, and the task has completed",
    "Name the defaults of 0.4, with which the task is retried or fails. Or add the team with AddAgent, and run it as a keyed agent.")]
[assembly: ErrorCode("framework-unsupported", 200, "The program uses a version of Agent Framework or Microsoft.Extensions.AI that AgentNet cannot make durable",
    "Use the version on which AgentNet depends, or update AgentNet.")]
[assembly: ErrorCode("runs-ambiguous", 200, "Parallel runs of an agent have the same prompt, so a replay cannot tell them apart",
    "Name the item in the message or in the agent's name, or put each run into a step with a name of its own.")]
[assembly: ErrorCode("unsupported-wiring", 200, "An agent runs where a rule, approval, undo, token, budget, quota or retry cannot hold, so the work is refused",
    "The message names the remedy. Usually the method needs a parameter of the type TaskContext. See docs/reference/wirings.md.")]
