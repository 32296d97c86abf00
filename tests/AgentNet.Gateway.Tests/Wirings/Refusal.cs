namespace AgentNet.Gateway.Tests.Wirings;

/// <summary>A promise that cannot hold under some wirings, so that the work is refused before it has an effect.</summary>
/// <param name="Remedy">The part of the error's message that says what to do.</param>
internal sealed record Refusal(string Promise, string Code, string Remedy, params string[] Wirings)
{
    public static readonly Refusal[] All =
    [
        new("edit", "duplicate-id", "Send a new one.", "context-method", "plain-method", "executor"),
        new("memory", "invalid-setting", "For a team, set it on keyed members.",
            "local-handoff", "local-sequence", "local-concurrent", "nested-team"),
    ];

    public static Refusal? Find(string promise, string wiring) =>
        All.SingleOrDefault(refusal => refusal.Promise == promise && refusal.Wirings.Contains(wiring));
}
