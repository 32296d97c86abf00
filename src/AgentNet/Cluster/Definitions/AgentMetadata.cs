namespace AgentNet.Definitions;

/// <summary>Limits for the metadata of agents, such as region=eu, by which clients search.</summary>
internal static class AgentMetadata
{
    private const int MaxEntries = 50;
    private const int MaxNameLength = 100;
    private const int MaxValueLength = 1000;

    /// <summary>Returns what is wrong with the metadata, or null.</summary>
    public static string? FindProblem(IReadOnlyCollection<KeyValuePair<string, string>> metadata) =>
        metadata.Count > MaxEntries ? $"has {metadata.Count} metadata entries. Use at most {MaxEntries}."
        : metadata.FirstOrDefault(entry => entry.Key is "" or { Length: > MaxNameLength } || entry.Key.AsSpan().ContainsAny(":,=")) is { Key: { } wrong }
            ? $"has metadata called '{wrong}'. Use up to {MaxNameLength} characters without ':', ',' and '='."
        : metadata.FirstOrDefault(entry => entry.Value.Length > MaxValueLength) is { Key: { } tooLong }
            ? $"has metadata '{tooLong}' with more than {MaxValueLength} characters. Say where to find it instead."
        : null;
}
