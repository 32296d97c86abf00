using System.Text.Json.Serialization;

namespace AgentNet.Gateway;

/// <summary>JSON that is passed on unchanged.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RawJson(ReadOnlyMemory<byte> Utf8)
{
    /// <summary>Returns null for large payloads and those that are not JSON. They are not part of an answer, but have a path of their own.</summary>
    public static RawJson? Of(Payload? payload) =>
        payload is { ContentType: "" } && payload.TryRead(out var content) ? new RawJson(content) : null;
}

internal sealed class RawJsonConverter : JsonConverter<RawJson>
{
    public override bool HandleNull => true;

    public override RawJson Read(ref Utf8JsonReader reader, Type type, JsonSerializerOptions options) =>
        new(JsonSerializer.SerializeToUtf8Bytes(JsonElement.ParseValue(ref reader), options));

    public override void Write(Utf8JsonWriter writer, RawJson value, JsonSerializerOptions options)
    {
        if (value is null) writer.WriteNullValue();
        else writer.WriteRawValue(value.Utf8.Span, skipInputValidation: true);
    }
}
