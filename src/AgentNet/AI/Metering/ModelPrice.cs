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

    /// <summary>The price of one web search; null if the entry has none.</summary>
    public double? Search { get; init; }

    /// <summary>The price of one call of another tool that the provider runs; null if the entry has none.</summary>
    public double? OtherTool { get; init; }

    public Usage UsageOf(UsageCounts used)
    {
        // Gemini reads tokens from its cache in the request that writes them. Writing adds its surcharge then.
        var plain = used.Input - used.Cached - used.Written;
        var both = Math.Clamp(-plain, 0, used.Written);
        var ofInput = (Math.Max(0, plain) * Input) + (used.Cached * CachedInput) + (used.Written * CacheWrite) - (both * Math.Min(Input, CacheWrite));
        var ofOutput = ((used.Output - used.Reasoning) * Output) + (used.Reasoning * Reasoning);
        return new Usage
        {
            InputTokens = used.Input,
            OutputTokens = used.Output,
            CachedTokens = used.Cached,
            ReasoningTokens = used.Reasoning,
            Cost = ((ofInput + ofOutput) / PricedTokens) + (used.Searches * (Search ?? 0)) + (used.OtherTools * (OtherTool ?? 0)),
        };
    }
}
