using AgentNet.Messages;

namespace AgentNet.AI.Metering;

/// <summary>The prices of a million tokens of a model, from an entry of the section "Models".</summary>
/// <param name="Key">The name of the entry.</param>
/// <param name="Name">The model's name at its server; empty if the entry has none.</param>
/// <param name="IsSet">Whether the entry has prices. A price of 0 is one.</param>
internal sealed record ModelPrice(string Key, string Name, bool IsSet, double Input, double CachedInput, double CacheWrite, double Output, double Reasoning)
{
    private const double PricedTokens = 1e6;

    public static ModelPrice None { get; } = new("", "", IsSet: false, 0, 0, 0, 0, 0);

    /// <summary>The most that one token of an answer can cost.</summary>
    public double OfOutputToken => Math.Max(Output, Reasoning) / PricedTokens;

    /// <param name="written">The input tokens that the provider has written to its cache.</param>
    public Usage UsageOf(long input, long output, long cached = 0, long reasoning = 0, long written = 0)
    {
        // Some clients report these beside the input and output, and not as a part of them.
        if (cached + written > input) input += cached + written;
        if (reasoning > output) output += reasoning;
        var ofInput = ((input - cached - written) * Input) + (cached * CachedInput) + (written * CacheWrite);
        return new Usage
        {
            InputTokens = input,
            OutputTokens = output,
            CachedTokens = cached,
            ReasoningTokens = reasoning,
            Cost = (ofInput + ((output - reasoning) * Output) + (reasoning * Reasoning)) / PricedTokens,
        };
    }
}
