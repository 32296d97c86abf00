using Microsoft.Extensions.AI;

namespace AgentNet.AI.Metering;

/// <summary>Reads the usage for which Microsoft.Extensions.AI has no property.</summary>
internal static class ProviderUsage
{
    /// <summary>The additional count of the input tokens that were written to the provider's cache, as Anthropic's client names it.</summary>
    public const string CacheWrites = "CacheCreationInputTokens";

    public static long CacheWritesOf(UsageDetails? usage) => Math.Max(0, usage?.AdditionalCounts?.GetValueOrDefault(CacheWrites) ?? 0);

    /// <summary>Returns the input that Anthropic names in the first event of an answer. Its client reports it only at the end.</summary>
    public static UsageDetails? FindAnnounced(ChatResponseUpdate first)
    {
        var type = first.RawRepresentation?.GetType();
        if (type?.Namespace?.StartsWith("Anthropic.", StringComparison.Ordinal) != true) return null;
        if (type.GetProperty("Json")?.GetValue(first.RawRepresentation) is not JsonElement { ValueKind: JsonValueKind.Object } json) return null;
        if (JsonObject.Create(json)!["message"]?["usage"] is not JsonObject usage) return null;

        var (read, written) = (CountOf("cache_read_input_tokens"), CountOf("cache_creation_input_tokens"));
        return new UsageDetails
        {
            InputTokenCount = CountOf("input_tokens") + read + written, CachedInputTokenCount = read, AdditionalCounts = new() { [CacheWrites] = written },
        };

        long CountOf(string name) => usage[name] is JsonValue value && value.TryGetValue(out long count) ? count : 0;
    }
}
