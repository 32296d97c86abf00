namespace AgentNet.Gateway.Tests.Wirings;

/// <summary>A promise that cannot hold under some wirings, so that the work is refused before it has an effect.</summary>
/// <param name="Remedy">The part of the error's message that says what to do.</param>
internal sealed record Refusal(string Promise, string Code, string Remedy, params string[] Wirings)
{
    private const string Unsupported = "unsupported-wiring";
    private const string TakeContext = "whose method takes a TaskContext";

    public static readonly Refusal[] All =
    [
        new("edit", "duplicate-id", "Send a new one.", "context-method", "plain-method", "executor"),
        new("regenerate", "not-last-message", "Send a new message", "context-method", "plain-method", "executor"),
        new("approval", Unsupported, TakeContext, "plain-method", "handler"),
        new("untrusted-mark", "not-allowed", TakeContext, "plain-method", "handler"),
        new("undo", Unsupported, TakeContext, "plain-method", "handler"),
        new("undo", Unsupported, "run it here as a keyed AIAgent", "executor"),
        new("undo-on-stop", Unsupported, TakeContext, "plain-method", "handler"),
        new("undo-on-stop", Unsupported, "run it here as a keyed AIAgent", "executor"),
        new("redo", Unsupported, TakeContext, "plain-method"),
        new("redo", Unsupported, "run it here as a keyed AIAgent", "executor"),
        new("try-again", Unsupported, TakeContext, "plain-method"),
        new("automatic-retry", Unsupported, TakeContext, "plain-method"),
        new("operator-retry", Unsupported, TakeContext, "plain-method"),
        new("key", Unsupported, TakeContext, "plain-method", "handler"),
        new("token", Unsupported, TakeContext, "plain-method", "handler"),
        new("thread", Unsupported, TakeContext, "plain-method", "handler"),
        new("budget", Unsupported, "SendDurableAsync", "handler"),
        new("cap", Unsupported, "SendDurableAsync", "handler"),
    ];

    public static Refusal? Find(string promise, string wiring) =>
        All.SingleOrDefault(refusal => refusal.Promise == promise && refusal.Wirings.Contains(wiring));
}
