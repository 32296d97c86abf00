using static AgentNet.Gateway.Tests.Wirings.Scenarios;

namespace AgentNet.Gateway.Tests.Wirings;

/// <summary>Something that the manual promises for an agent, with the scenario that checks it under each wiring.</summary>
/// <param name="Page">The page that makes the promise, below docs.</param>
/// <param name="AppliesTo">Leaves out the wirings in which the promise has no meaning.</param>
internal sealed record Promise(
    string Name, Func<Cell, Task> Scenario, string Page, string Meaning, Func<Wiring, bool>? AppliesTo = null)
{
    public static readonly Promise[] All =
    [
        new("call-rules", CallRulesAsync, "secure/call-rules.md",
            "A function that a rule refuses does not run, and the model reads the reason."),
        new("attached-rule", AttachedRuleAsync, "secure/call-rules.md#attach-a-rule-to-its-function",
            "The same holds for a rule that `WithCallRule` has attached to the function."),
        new("approval", ApprovalAsync, "durable/approvals.md",
            "A function with `ApprovedBy` waits, and runs once after the approval."),
        new("untrusted-mark", UntrustedMarkAsync, "secure/prompt-injection.md",
            "After the agent has read an untrusted mail, a guarded call waits for a person, also in later agents."),
        new("waiting-mark", WaitingMarkAsync, "secure/prompt-injection.md#where-the-mark-goes",
            "The same holds for the next message, while the agent that has read the mail still waits.",
            wiring => wiring.IsHosted || !wiring.HasChat),
        new("only", OnlyAsync, "ai/model-agents.md#limit-what-a-model-may-use",
            "A function that the list `only` lacks does not run.", wiring => wiring.HasChat),
        new("budget", BudgetAsync, "ai/model-agents.md#budgets",
            "The agent sends no request once the task's budget is used up.", wiring => wiring.HasChat),
        new("cap", CapAsync, "deploy/caps.md",
            "The agent sends no request once the person's cap is reached, also for the next message."),
        new("undo", UndoAsync, "durable/sagas.md#undo-the-tool-calls-of-an-llm",
            "A call with `WithUndo` is undone if the answer fails after the agent's part."),
        new("undo-on-stop", UndoOnStopAsync, "durable/sagas.md#undo-the-tool-calls-of-an-llm",
            "It is also undone if the customer stops the answer while the last agent waits for an approval."),
        new("redo", RedoAsync, "durable/sagas.md#retrying-an-undone-task",
            "Try again, and an operator's retry, make an undone call anew.", wiring => wiring.IsTask),
        new("key", KeyAsync, "ai/teams.md#why-finished-work-is-not-repeated",
            "Each call has its own `IdempotencyKey`, which stays the same when its function runs again."),
        new("regenerate", RegenerateAsync, "ai/chat.md#try-again-regenerate-and-edit",
            "Regenerate gives a new answer, and repeats no completed call.", wiring => wiring is { IsTask: true, HasChat: true }),
        new("edit", EditAsync, "ai/chat.md#try-again-regenerate-and-edit",
            "An edit replaces the message in the prompt, and repeats no completed call.", wiring => wiring is { IsTask: true, HasChat: true }),
        new("try-again", TryAgainAsync, "ai/chat.md#try-again-regenerate-and-edit",
            "Try again, after a failed answer, repeats no completed call.", wiring => wiring.IsTask),
        new("automatic-retry", AutomaticRetryAsync, "ai/teams.md#why-finished-work-is-not-repeated",
            "The attempt after a failed one repeats no completed call.", wiring => wiring.IsTask),
        new("operator-retry", OperatorRetryAsync, "durable/failures.md#retry-a-failed-task",
            "An operator's retry completes a failed answer, and repeats no completed call.", wiring => wiring.IsTask),
        new("replaced-retry", ReplacedRetryAsync, "durable/failures.md#retry-a-failed-task",
            "An operator cannot retry a failed answer that the customer has replaced.", wiring => wiring.IsTask),
        new("call-loop", CallLoopAsync, "ai/model-agents.md#tool-calling",
            "An agent that repeats one call fails with `agent-loops`."),
        new("agent-loop", AgentLoopAsync, "ai/model-agents.md#tool-calling",
            "Agents that pass the work back and forth fail with `agent-loops`.", wiring => wiring.CanCircle),
        new("prompt-order", PromptOrderAsync, "ai/conversations.md#turns-that-do-not-complete",
            "While an earlier message waits for an approval, the new message is the last request in each prompt.",
            wiring => wiring.IsHosted || !wiring.HasChat),
        new("token", TokenAsync, "secure/oauth.md#your-own-functions",
            "A function gets the OAuth token of the person who has sent the message."),
        new("thread", ThreadAsync, "ai/writing-first.md",
            "`context.GetThreadAsync()` gives a function the thread in which the customer has written.", wiring => wiring.HasChat),
        new("memory", MemoryAsync, "ai/memory.md",
            "With `Memory` on the added agent that contains it, the agent finds its note in another thread. A tool gets no notes of its caller.",
            wiring => wiring.IsHosted && wiring.Name != "local-tool"),
        new("forget", ForgetAsync, "secure/forgetting.md",
            "Forgetting a thread or a person leaves none of their tasks and conversations."),
        new("trace", TraceAsync, "deploy/observability/README.md#tracing-with-opentelemetry",
            "All requests and calls belong to the trace of the customer's message."),
    ];

    public bool Applies(Wiring wiring) => AppliesTo?.Invoke(wiring) ?? true;
}
