using System.Text.Json.Serialization;
using AgentNet.Agents;

namespace AgentNet.Common.Schemas;

/// <summary>Reads what another program has written, such as a result or a signal. It may add fields at any time, so unknown ones are ignored.</summary>
/// <param name="strict">The options that refuse unknown fields.</param>
internal sealed class TolerantJson(JsonSerializerOptions strict)
{
    private readonly JsonSerializerOptions _tolerant = new(strict) { UnmappedMemberHandling = JsonUnmappedMemberHandling.Skip };
    private readonly JsonSerializerOptions _withNulls = new(strict) { RespectNullableAnnotations = false };

    public static TolerantJson Default { get; } = new(AgentJson.Options);

    public T? Read<T>(ReadOnlySpan<byte> json) => (T?)AgentJson.Read(json, typeof(T), _tolerant);

    /// <summary>Reads a value, and lists the fields that its type lacks.</summary>
    public TolerantValue ReadAndList(ReadOnlyMemory<byte> json, Type type)
    {
        try
        {
            return new TolerantValue(AgentJson.Read(json.Span, type, strict), []);
        }
        catch (JsonException)
        {
            var value = AgentJson.Read(json.Span, type, _tolerant);
            var ignored = new HashSet<string>();
            AddMissing(JsonElement.Parse(json.Span), JsonElement.Parse(TryWrite(value, type) ?? "{}"u8.ToArray()), "$", ignored);
            return new TolerantValue(value, ignored);
        }
    }

    /// <summary>Returns what a value has kept of its JSON, or null if one of its getters throws.</summary>
    public byte[]? TryWrite(object? value, Type type)
    {
        try
        {
            return JsonSerializer.SerializeToUtf8Bytes(value, type, _withNulls);
        }
        catch (Exception)
        {
            return null;
        }
    }

    /// <summary>Returns where and how JSON does not fit a type, without the unknown fields. Returns null if its schema does not show that.</summary>
    public static string? FindViolation(ReadOnlyMemory<byte> json, Type type)
    {
        var schema = TypeSchema.Of(type, declared: null);
        AllowOtherFields(schema);
        return new PayloadSchema(schema.ToJsonString(), isTrusted: true).FindViolation(json);
    }

    private static void AllowOtherFields(JsonNode? schema)
    {
        if (schema is JsonObject owner && owner["additionalProperties"]?.GetValueKind() == JsonValueKind.False) owner.Remove("additionalProperties");
        foreach (var part in (schema as JsonObject)?.Select(field => field.Value) ?? schema as JsonArray ?? []) AllowOtherFields(part);
    }

    private static void AddMissing(JsonElement json, JsonElement kept, string path, HashSet<string> missing)
    {
        if (json.ValueKind != kept.ValueKind) return;

        if (json.ValueKind == JsonValueKind.Array)
        {
            foreach (var (item, keptItem) in json.EnumerateArray().Zip(kept.EnumerateArray())) AddMissing(item, keptItem, $"{path}[]", missing);
        }
        else if (json.ValueKind == JsonValueKind.Object)
        {
            var known = new Dictionary<string, JsonElement>(StringComparer.OrdinalIgnoreCase);
            foreach (var field in kept.EnumerateObject()) known[field.Name] = field.Value;
            foreach (var field in json.EnumerateObject())
            {
                if (known.TryGetValue(field.Name, out var value)) AddMissing(field.Value, value, $"{path}.{field.Name}", missing);
                else missing.Add($"{path}.{field.Name}");
            }
        }
    }
}

/// <param name="Ignored">The paths of the fields that the type of the value lacks, such as "$.items[].colour".</param>
internal sealed record TolerantValue(object? Value, IReadOnlyCollection<string> Ignored);
