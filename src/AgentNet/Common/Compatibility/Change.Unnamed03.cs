namespace AgentNet.Common.Compatibility;

/// <summary>What release 0.3 has changed for all programs. This list is released.</summary>
internal sealed partial class Change
{
    public static readonly Change HoldChangedReplays = new(DefaultSettings.Unnamed03, "durable/durable-code.md#when-the-code-breaks-a-rule")
    {
        When = "a replay sends another prompt, leaves out work, or may swap the items of a loop",
        Before = "the log warns",
        After = "the task is held, if `ChangedCalls` is `hold`",
        Setting = new("AgentNet:Tasks:HoldChangedReplays"),
        StaysWithTask = true,
    };

    public static readonly Change KeepLimitsAfterCalls = new(DefaultSettings.Unnamed03, "deploy/resources.md#concurrency-limits")
    {
        When = "the last sub-task of a task with a concurrency limit ends",
        Before = "the task goes on, even beyond the limit",
        After = "the task waits for a slot",
        Setting = new("AgentNet:Tasks:KeepLimitsAfterCalls"),
        Risk = "tasks can exceed their concurrency limits",
    };

    public static readonly Change NewStoresCompactThreads = new(DefaultSettings.Unnamed03, "ai/conversations.md#what-is-stored")
    {
        When = "a thread is stored, and 0.2 has not created the store or can no longer open it",
        Before = "each turn stores the whole session",
        After = "each message is stored once",
    };

    public static readonly Change OwnLoopKeepsItsLimit = new(DefaultSettings.Unnamed03, "ai/model-agents.md#tool-calling")
    {
        When = "the client of an added agent has `UseFunctionInvocation()` with the default limit",
        Before = "it takes up to 1,000 iterations, and layers around that loop see each request",
        After = "it takes 40 iterations, and layers see the whole run",
        StaysWithTask = true,
    };

    public static readonly Change InnerAgentFailsTask = new(DefaultSettings.Unnamed03, "ai/teams.md")
    {
        When = "the model of a local agent that is a tool refuses, or still fails in the last retry",
        Before = "the calling model reads that the tool has failed",
        After = "the task fails",
        StaysWithTask = true,
    };

    public static readonly Change KeyedRunsReturnCalls = new(DefaultSettings.Unnamed03, "ai/network-teams.md")
    {
        When = "a method runs a keyed agent with a session",
        Before = "the response is one message",
        After = "the response also has the calls and their results",
        StaysWithTask = true,
    };

    public static readonly Change KeyedRunsBelongToCaller = new(DefaultSettings.Unnamed03, "ai/network-teams.md")
    {
        When = "a method that has run a keyed agent is retried, or returns without awaiting the run",
        Before = "a retry continues a failed run, and runs a keyed class or worker again. "
            + "A run that is not awaited goes on, but a class or worker that has begun is cancelled",
        After = "a retry gets the same failure, or the same answer of a class or worker. A run that is not awaited is cancelled",
        StaysWithTask = true,
        Risk = "a retry repeats the work of a keyed class",
    };

    public static readonly Change DeletedIdsAreRefused = new(DefaultSettings.Unnamed03, "operations.md#ended-tasks-are-deleted")
    {
        When = "a task is submitted with the id of a deleted one",
        Before = "the task counts as existing, and has no result",
        After = "the task is rejected with `task-deleted`",
    };

    public static readonly Change RepeatedMessagesRegenerate = new(DefaultSettings.Unnamed03, "ai/chat.md#try-again-regenerate-and-edit")
    {
        When = "a chat's page regenerates an earlier answer, or an AG-UI client runs a stopped message again",
        Before = "that answer is replayed, unless you set `Gateway:ReplaceByHistory`",
        After = "the page gets `not-last-message`, and the client a new answer",
    };

    public static readonly Change ThreadsFillMoreContext = new(DefaultSettings.Unnamed03, "ai/models.md")
    {
        When = "a thread is long",
        Before = "earlier turns fill half of the context, unless the current turn alone takes over an eighth",
        After = "they fill three quarters",
        StaysWithTask = true,
    };

    public static readonly Change AnthropicGetsCacheMarks = new(DefaultSettings.Unnamed03, "ai/costs.md#prompt-caching")
    {
        When = "an agent asks Anthropic",
        Before = "cache marks need `PromptCaching=true`",
        After = "its requests get cache marks",
    };

    public static readonly Change WaitingNodePassesProbes = new(DefaultSettings.Unnamed03, "start/existing-app.md#health-checks")
    {
        When = "an application's own health checks run while its node waits for another instance",
        Before = "they fail, unless you set `AgentNet:WaitForStore=true` or `AgentNet:Discovery=store`",
        After = "they pass",
    };
}
