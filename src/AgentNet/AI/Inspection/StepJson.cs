using System.Text;

namespace AgentNet.AI.Inspection;

/// <summary>Reads stored content, which may be of any kind.</summary>
internal static class StepJson
{
    // The answer of the API adds some levels, and must stay within the 64 that clients read.
    private static readonly JsonDocumentOptions Limits = new() { MaxDepth = 56 };

    /// <summary>Returns content that is not JSON, or is nested too deeply, as a string.</summary>
    public static JsonElement Read(ReadOnlySpan<byte> content)
    {
        try
        {
            return JsonElement.Parse(content, Limits);
        }
        catch (JsonException)
        {
            return JsonSerializer.SerializeToElement(Encoding.UTF8.GetString(content));
        }
    }

    public static JsonElement? Find(this JsonElement json, string name) =>
        json.ValueKind == JsonValueKind.Object && json.TryGetProperty(name, out var value) && value.ValueKind != JsonValueKind.Null ? value : null;

    public static IEnumerable<JsonElement> ItemsOf(this JsonElement json, string name) =>
        json.Find(name) is { ValueKind: JsonValueKind.Array } list ? list.EnumerateArray() : [];

    public static string? TextOf(this JsonElement json, string name) => json.Find(name)?.ToString();
}
