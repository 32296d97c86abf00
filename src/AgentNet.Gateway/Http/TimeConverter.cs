using System.Text.Json.Serialization;
using AgentNet.Schemas;

namespace AgentNet.Gateway.Http;

/// <summary>Reads a time as in the parameters of a request. The serializer by itself would read one without a time zone in that of the node.</summary>
internal class TimeConverter : JsonConverter<DateTimeOffset>
{
    public override DateTimeOffset Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        reader.TokenType == JsonTokenType.String && IsoTime.TryParse(reader.GetString()!, out DateTimeOffset time)
            ? time
            : throw new JsonException(IsoTime.Advice);

    public override void Write(Utf8JsonWriter writer, DateTimeOffset value, JsonSerializerOptions options) => writer.WriteStringValue(value);
}
