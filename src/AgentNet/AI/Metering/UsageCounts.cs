namespace AgentNet.AI.Metering;

/// <summary>All that a provider charges for.</summary>
/// <param name="Cached">The part of the input that the provider has read from its cache.</param>
/// <param name="Written">The part of the input that the provider has written to its cache.</param>
/// <param name="Reasoning">The part of the output in which the model thinks.</param>
/// <param name="OtherTools">The calls of tools that the provider runs, except for web searches.</param>
internal readonly record struct UsageCounts(
    long Input, long Output = 0, long Cached = 0, long Written = 0, long Reasoning = 0, long Searches = 0, long OtherTools = 0)
{
    public static UsageCounts operator +(UsageCounts one, UsageCounts other) => new(
        one.Input + other.Input,
        one.Output + other.Output,
        one.Cached + other.Cached,
        one.Written + other.Written,
        one.Reasoning + other.Reasoning,
        one.Searches + other.Searches,
        one.OtherTools + other.OtherTools);
}
