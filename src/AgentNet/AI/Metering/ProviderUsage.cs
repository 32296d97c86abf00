using Microsoft.Extensions.AI;

namespace AgentNet.AI.Metering;

/// <summary>Reads the usage that clients leave in the objects of their own libraries, which this package does not reference.</summary>
internal static class ProviderUsage
{
    /// <summary>The additional count of the input tokens that were written to the provider's cache, as Anthropic's client names it.</summary>
    public const string CacheWrites = "CacheCreationInputTokens";

    /// <summary>Returns the input that Anthropic names in the first event of an answer. Its client reports it only at the end.</summary>
    public static UsageDetails? FindAnnounced(ChatResponseUpdate first)
    {
        if (JsonOfAnthropic(first.RawRepresentation)?["message"]?["usage"] is not JsonObject usage) return null;

        var (read, written) = (CountOf(usage, provider => provider.CacheReads) ?? 0, CountOf(usage, provider => provider.CacheWrites) ?? 0);
        return new UsageDetails
        {
            InputTokenCount = NumberOf(usage["input_tokens"]) + read + written,
            CachedInputTokenCount = read,
            AdditionalCounts = new() { [CacheWrites] = written },
        };
    }

    /// <summary>Returns the updates of an answer in one piece. Its usage gets the client's own object, which has further counts.</summary>
    public static ChatResponseUpdate[] Split(ChatResponse whole)
    {
        var updates = whole.ToChatResponseUpdates();
        if (updates is [.., { Contents: [.., UsageContent usage] }]) usage.RawRepresentation ??= whole.RawRepresentation;
        return updates;
    }

    /// <summary>Returns the usage in an answer, in its last event or in a usage object, as the server has sent it.</summary>
    public static JsonObject? Find(object? raw)
    {
        if (!IsOf(raw, "OpenAI.")) return JsonOfAnthropic(raw)?["usage"] as JsonObject;

        var usage = raw!.GetType().Name.EndsWith("Usage", StringComparison.Ordinal) ? raw : Read(Read(raw, "Response") ?? raw, "Usage");
        var library = usage?.GetType().GetInterface("IPersistableModel`1")?.Assembly;
        var write = library?.GetType("System.ClientModel.Primitives.ModelReaderWriter")
            ?.GetMethod("Write", 0, [typeof(object), library.GetType("System.ClientModel.Primitives.ModelReaderWriterOptions")!]);
        return write is null ? null : JsonNode.Parse($"{write.Invoke(null, [usage, null])}") as JsonObject;
    }

    /// <summary>Google's client reports all searches of an answer as one call. Returns null for other clients.</summary>
    public static int? CountQueriesOfGemini(WebSearchToolCallContent call) =>
        IsOf(call.RawRepresentation, "Google.GenAI.") ? call.Queries?.Count(query => !string.IsNullOrEmpty(query)) ?? 0 : null;

    /// <summary>Returns the largest number in these places of a usage, or null if it has none of them.</summary>
    public static long? CountOf(JsonObject usage, Func<Provider, string[]> places) => Provider.Find(usage, places).Max(NumberOf);

    public static long? SearchesOf(JsonObject usage) =>
        Provider.Find(usage, provider => provider.Searches).Max(count => count.GetValueKind() == JsonValueKind.String ? 1 : NumberOf(count));

    public static long? NumberOf(JsonNode? node) =>
        node?.GetValueKind() == JsonValueKind.Number && node.AsValue().TryGetValue<double>(out var number) ? (long)Math.Clamp(number, 0, int.MaxValue) : null;

    private static JsonObject? JsonOfAnthropic(object? raw) =>
        IsOf(raw, "Anthropic.") && Read(raw, "Json") is JsonElement { ValueKind: JsonValueKind.Object } json ? JsonObject.Create(json) : null;

    private static bool IsOf(object? raw, string library) => raw?.GetType().FullName?.StartsWith(library, StringComparison.Ordinal) == true;

    private static object? Read(object? owner, string name) => owner?.GetType().GetProperty(name)?.GetValue(owner);
}
