namespace AgentNet.Common.Compatibility;

/// <summary>What the defaults of 0.3 change. This list is released.</summary>
internal sealed partial class Change
{
    public static readonly Change ChangedCalls = new("0.3", "durable/durable-code.md#when-the-code-breaks-a-rule")
    {
        When = "a replay makes a changed call",
        Before = "the log warns, and the call runs",
        After = "the task is held",
        Setting = new("AgentNet:Tasks:ChangedCalls", "hold", "warn"),
        StaysWithTask = true,
        Risk = "a changed call repeats finished work",
    };

    public static readonly Change HoldChangedValues = new("0.3", "durable/durable-code.md#values")
    {
        When = "a replay would get another value than the first run",
        Before = "the log warns",
        After = "the task is held",
        Setting = new("AgentNet:Tasks:HoldChangedValues"),
        StaysWithTask = true,
    };

    public static readonly Change HoldRetryAfterCleanup = new("0.3", "durable/failures.md#cleanup-in-catch-and-finally")
    {
        When = "a method fails after a step in `catch` or `finally`",
        Before = "the task is retried",
        After = "the task is held",
        Setting = new("AgentNet:Tasks:HoldRetryAfterCleanup"),
        StaysWithTask = true,
    };

    public static readonly Change WithdrawLostQuestions = new("0.3", "durable/questions.md#questions-that-lose-a-race")
    {
        When = "a question has lost a `Task.WhenAny`",
        Before = "it stays in the inbox",
        After = "it leaves the inbox",
        Setting = new("AgentNet:Tasks:WithdrawLostQuestions"),
        StaysWithTask = true,
    };

    public static readonly Change SleepOnQuestions = new("0.3", "durable/waiting.md#wait-for-a-person")
    {
        When = "a method waits for an answer",
        Before = "its task stays awake",
        After = "its task sleeps",
        Setting = new("AgentNet:Tasks:SleepOnQuestions"),
        StaysWithTask = true,
    };

    public static readonly Change SleepOnCalls = new("0.3", "durable/waiting.md#wait-for-sub-tasks")
    {
        When = "a method waits for sub-tasks that sleep",
        Before = "its task stays awake",
        After = "its task sleeps with them",
        Setting = new("AgentNet:Tasks:SleepOnCalls"),
        StaysWithTask = true,
    };

    public static readonly Change PassOrigin = new("0.3", "secure/origin.md")
    {
        When = "an agent begins work that is no sub-task",
        Before = "the work inherits only a part of the context",
        After = "the work keeps the user and all limits",
        Setting = new("AgentNet:Tasks:PassOrigin"),
        StaysWithTask = true,
        Risk = "a message can reach the data of another user",
    };

    public static readonly Change RefuseUnderOverload = new("0.3", "deploy/overload.md#messages")
    {
        When = "a program's message would wait too long",
        Before = "it waits",
        After = "it is rejected with `queue-full`",
        Setting = new("AgentNet:Tasks:RefuseUnderOverload"),
    };

    public static readonly Change WaitForModels = new("0.3", "ai/outages.md")
    {
        When = "a model is down or at its rate limit",
        Before = "its tasks use up their retries",
        After = "its tasks wait",
        Setting = new("AgentNet:Tasks:WaitForModels"),
        Risk = "an outage of a model fails tasks",
    };

    public static readonly Change CompactConversations = new("0.3", "ai/conversations.md#what-is-stored")
    {
        When = "a thread is stored in a store that 0.2 can still open",
        Before = "each turn stores the whole session",
        After = "each message is stored once, which rules out a rollback to 0.2",
        Setting = new("AgentNet:CompactConversations", Before: null),
    };

    public static readonly Change ReplaceByHistory = new("0.3", "ai/chat.md#try-again-regenerate-and-edit")
    {
        When = "an AG-UI or OpenAI client changes its history",
        Before = "no answer is replaced",
        After = "the answer is regenerated, or the message is edited",
        Setting = new("Gateway:ReplaceByHistory"),
    };

    public static readonly Change WrongFallbackStopsStart = new("0.3", "ai/outages.md")
    {
        When = "a model has a wrong `Fallback`",
        Before = "the log warns, and the model has neither a fallback nor a quota",
        After = "the start fails",
    };
}
