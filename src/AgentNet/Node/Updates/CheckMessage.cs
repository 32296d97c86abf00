using System.Text.Json.Serialization;

namespace AgentNet.Node.Updates;

/// <summary>A line that a program prints for `agentnet check`: its progress, its report, or why it cannot check.</summary>
internal sealed record CheckMessage(int Done = 0, int Total = 0, CheckReport? Report = null, string? Code = null, string? Error = null)
{
    // Tells these lines from the program's own output.
    private const string Prefix = "agentnet-check ";

    public static JsonSerializerOptions Json { get; } = new(JsonSerializerDefaults.Web)
    {
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        Converters = { new JsonStringEnumConverter(JsonNamingPolicy.KebabCaseLower) },
    };

    /// <summary>Returns null for any other line.</summary>
    /// <exception cref="JsonException">The line is damaged, or comes from a newer release.</exception>
    public static CheckMessage? Read(string line) =>
        line.StartsWith(Prefix, StringComparison.Ordinal) ? JsonSerializer.Deserialize<CheckMessage>(line[Prefix.Length..], Json) : null;

    public string Write() => Prefix + JsonSerializer.Serialize(this, Json);
}
