namespace AgentNet.Gateway.Tests.Wirings;

/// <summary>A promise that is broken under some wirings. A mended cell fails until it is removed here.</summary>
/// <param name="Instead">What happens instead, in the words of the scenario.</param>
internal sealed record KnownGap(string Promise, string Instead, params string[] Wirings)
{
    public static readonly KnownGap[] All =
    [
        new("call-rules", "The refused function runs.", "plain-method", "handler"),
        new("approval", "The function does not run, but nobody is asked.", "plain-method", "handler"),
        new("untrusted-mark", "The guarded function runs without a question.", "plain-method", "handler"),
        new("waiting-mark", "Another agent reads the mail, and its guarded function runs.",
            "keyed-handoff", "keyed-sequence", "keyed-concurrent"),
        new("only", "A function that is not listed runs.", "plain-method", "handler"),
        new("budget", "The agent goes on beyond the budget.", "handler"),
        new("cap", "The agent goes on beyond the cap.", "handler"),
        new("undo", "The call is not undone.",
            "keyed-handoff", "keyed-sequence", "keyed-concurrent", "keyed-tool", "named-tool", "plain-method", "handler"),
        new("undo", "The function fails instead of running.", "executor"),
        new("regenerate", "The completed call runs again.", "local-tool", "named-tool"),
        new("regenerate", "The old answer is sent again, without an error.",
            "context-method", "plain-method", "executor"),
        new("edit", "The completed call runs again.", "local-tool", "named-tool"),
        new("edit", "The agent still reads the old message.", "keyed-handoff", "keyed-sequence", "keyed-concurrent"),
        new("try-again", "The completed call runs again.",
            "local-tool", "named-tool", "context-method", "plain-method", "executor"),
        new("automatic-retry", "The completed call runs again.", "plain-method"),
        new("operator-retry", "The completed call runs again.", "plain-method"),
        new("replaced-retry", "The replaced message runs, so its call is made twice.",
            "single", "local-handoff", "keyed-handoff", "local-sequence", "keyed-sequence", "local-concurrent",
            "keyed-concurrent", "nested-team", "local-tool", "keyed-tool", "named-tool", "context-method",
            "plain-method", "executor"),
        new("call-loop", "The loop goes on.",
            "local-handoff", "local-sequence", "local-concurrent", "nested-team", "local-tool", "context-method",
            "plain-method", "handler", "executor"),
        new("agent-loop", "The loop goes on.", "local-handoff", "keyed-handoff"),
        new("prompt-order", "The agent reads the waiting message after the new one.", "keyed-handoff", "keyed-sequence"),
        new("token", "The function fails, and the task completes without an error.", "plain-method", "handler"),
        new("memory", "The agent gets no notes.", "local-tool"),
    ];

    public static KnownGap? Find(string promise, string wiring) =>
        All.SingleOrDefault(gap => gap.Promise == promise && gap.Wirings.Contains(wiring));
}
