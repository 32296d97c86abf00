using System.Collections.Concurrent;
using System.Globalization;
using System.Text.RegularExpressions;
using AgentNet.AI.Inspection;

namespace AgentNet.AI.Metering;

/// <summary>The prices in the section "Models". They also apply in programs without the package that reads the rest of that section.</summary>
internal sealed partial class ModelPrices(IConfiguration configuration)
{
    public const string Section = "Models";
    public const string Default = "default";

    // What Anthropic charges for an entry of five minutes.
    private const double UsualWriteFactor = 1.25;
    private const double HourWriteFactor = 2;

    private readonly List<ModelPrice> _all = [.. configuration.GetSection(Section).GetChildren().Select(Read)];
    private readonly ConcurrentDictionary<string, bool> _warned = [];

    /// <summary>Returns the entry for the key of a registration.</summary>
    public ModelPrice? FindByKey(object? key) => _all.Find(price => price.Key.Equals((key ?? Default) as string, StringComparison.OrdinalIgnoreCase));

    /// <summary>Returns the entry with prices for the id of a model. "gpt-4o" also stands for "gpt-4o-2024-08-06", but not for "gpt-4o-mini".</summary>
    /// <param name="preferred">The entry of the client, since two entries may name the same model.</param>
    public ModelPrice? FindByModel(string? id, ModelPrice? preferred)
    {
        if (string.IsNullOrEmpty(id)) return null;

        return Find(id) ?? Find(Snapshot().Replace(id, ""));

        ModelPrice? Find(string name) =>
            _all.Prepend(preferred).FirstOrDefault(price => price is { IsSet: true } && price.Name.Equals(name, StringComparison.OrdinalIgnoreCase));
    }

    /// <summary>Warns once for each setting if a model with prices has used a hosted tool that has none.</summary>
    public void WarnOfMissingFee(ModelPrice price, UsageCounts used, ILogger? logger)
    {
        if (used.Searches > 0 && price.Search is null) Warn("WebSearchPrice");
        if (used.OtherTools > 0 && price.OtherTool is null) Warn("HostedToolPrice");

        void Warn(string name)
        {
            if (!price.IsSet || !_warned.TryAdd($"{price.Key}:{name}", true)) return;

            logger?.LogWarning(
                "The provider of '{Model}' has run a tool whose fee is missing from costs, budgets and quotas. "
                + "Set {Setting} to the price of one call, or to 0.",
                price.Key, $"{Section}:{price.Key}:{name}");
        }
    }

    public static ModelPrice Read(IConfigurationSection entry)
    {
        var (input, output) = (ReadPrice("InputPrice"), ReadPrice("OutputPrice"));
        var (cached, reasoning) = (ReadPrice("CachedInputPrice") ?? input, ReadPrice("ReasoningPrice") ?? output);
        var written = ReadPrice("CacheWritePrice") ?? (input * (CachesForAnHour() ? HourWriteFactor : UsualWriteFactor));
        return new ModelPrice(
            entry.Key, entry["Name"] ?? "", (input ?? output) is not null, input ?? 0, cached ?? 0, written ?? 0, output ?? 0, reasoning ?? 0)
        {
            Search = ReadPrice("WebSearchPrice", isOfCall: true),
            OtherTool = ReadPrice("HostedToolPrice", isOfCall: true),
        };

        bool CachesForAnHour() => Duration.TryParse(entry["PromptCacheLifetime"] ?? "", out var lifetime) && lifetime == TimeSpan.FromHours(1);

        double? ReadPrice(string name, bool isOfCall = false) => entry[name] is not { Length: > 0 } text ? null
            : double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var price) && double.IsFinite(price) && price >= 0 ? price
            : throw new AgentNetException(
                "invalid-setting",
                $"'{entry.Path}:{name}' cannot be '{text}'. Write the price of {(isOfCall ? "one call" : "a million tokens")} as a number without a currency, "
                + $"such as {(isOfCall ? "0.01" : "2.5")}.");
    }

    [GeneratedRegex(@"([-@](\d{4}-\d\d-\d\d|\d{8}|\d{3,4})|:latest)$")]
    private static partial Regex Snapshot();
}
