namespace AgentNet.Gateway.Tests.Wirings;

/// <summary>A promise that is broken under some wirings. A mended cell fails until it is removed here.</summary>
/// <param name="Instead">What happens instead, in the words of the scenario.</param>
internal sealed record KnownGap(string Promise, string Instead, params string[] Wirings)
{
    public static readonly KnownGap[] All =
    [
        new("try-again", "The completed call runs again.", "plain-method"),
        new("automatic-retry", "The completed call runs again.", "plain-method"),
        new("operator-retry", "The completed call runs again.", "plain-method"),
    ];

    public static KnownGap? Find(string promise, string wiring) =>
        All.SingleOrDefault(gap => gap.Promise == promise && gap.Wirings.Contains(wiring));
}
