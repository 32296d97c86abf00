using System.Collections.Concurrent;
using System.Text.RegularExpressions;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Metering;

/// <summary>
/// What is known of one provider of language models: its hosts, the words of its errors, and its places for usage. Proxies pass errors and usage on
/// under their own address, so the words and places of all providers apply to every answer.
/// </summary>
/// <param name="Name">The name in traces, as OpenTelemetry's conventions have it.</param>
/// <param name="Hosts">Each includes its subdomains.</param>
internal sealed partial record Provider(string Name, params string[] Hosts)
{
    private static readonly ConcurrentDictionary<string, string[]> Paths = [];

    public RequestDialect Dialect { get; init; }

    /// <summary>Whether its limit for the tokens of a minute leaves out those that it reads from its cache.</summary>
    public bool HasFreeCacheReads { get; init; }

    // The words are regular expressions that ignore case. They get each text of an error as a line, after the line "code CODE".

    public string? WrongKey { get; init; }

    /// <summary>The words for a model that is retired or unknown.</summary>
    public string? NoModel { get; init; }

    public string? NoCredit { get; init; }

    public string? Filtered { get; init; }

    /// <summary>The words for a full context.</summary>
    public string? TooLong { get; init; }

    /// <summary>The words before the size of the context in tokens.</summary>
    public string? BeforeContextSize { get; init; }

    /// <summary>The words for an error that passes, whatever its status and its other words say.</summary>
    public string? Temporary { get; init; }

    /// <summary>The words for a request that will be refused again, whatever its status says.</summary>
    public string? Invalid { get; init; }

    // The places are paths of fields, such as "x_groq.usage".

    /// <summary>The places of the usage in an answer of chat completions. The other places are within the usage.</summary>
    public string[] Usage { get; init; } = [];

    public string[] CacheReads { get; init; } = [];

    public string[] CacheWrites { get; init; } = [];

    public string[] Reasoning { get; init; } = [];

    /// <summary>The places of the number of web searches. A text there counts as one.</summary>
    public string[] Searches { get; init; } = [];

    /// <summary>Returns null for an unknown host, such as this machine or a proxy.</summary>
    public static Provider? Of(Uri endpoint)
    {
        foreach (var provider in All)
        {
            foreach (var host in provider.Hosts)
            {
                if (endpoint.Host.EndsWith(host, StringComparison.OrdinalIgnoreCase) && endpoint.Host.AsSpan()[..^host.Length] is [] or [.., '.'])
                    return provider;
            }
        }

        return null;
    }

    /// <summary>Returns the provider of a client's host. Behind a proxy, it is the one whose own protocol the client speaks.</summary>
    public static Provider? Of(ChatClientMetadata? client) =>
        (client?.ProviderUri is { IsAbsoluteUri: true } address ? Of(address) : null) ?? Array.Find(All, provider => provider.Name == client?.ProviderName);

    /// <summary>Returns an expression that matches the words of any provider.</summary>
    public static Regex Join(Func<Provider, string?> words, string following = "") => new(
        $"({string.Join('|', All.Select(words).OfType<string>())}){following}",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.Multiline | RegexOptions.ExplicitCapture);

    /// <summary>Returns the values that an object has in the places of any provider.</summary>
    public static IEnumerable<JsonNode> Find(JsonNode json, Func<Provider, string[]> places) =>
        All.SelectMany(places).Select(place => Follow(json, place)).OfType<JsonNode>();

    /// <summary>Returns the first usage in an answer of chat completions. Many events of a stream pass here, so it allocates nothing.</summary>
    public static JsonObject? FindUsage(JsonObject answer)
    {
        foreach (var provider in All)
        {
            foreach (var place in provider.Usage)
                if (Follow(answer, place) is JsonObject { Count: > 0 } usage) return usage;
        }

        return null;
    }

    private static JsonNode? Follow(JsonNode? node, string place)
    {
        foreach (var name in Paths.GetOrAdd(place, path => path.Split('.')))
        {
            if (node is JsonArray { Count: > 0 } items) node = items[0];
            if (node is not JsonObject fields) return null;

            node = fields[name];
        }

        return node;
    }
}
