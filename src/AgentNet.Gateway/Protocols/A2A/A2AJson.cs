using System.Globalization;
using System.Text.Json.Nodes;
using A2A;
using AgentNet.Gateway.Http;

namespace AgentNet.Gateway.Protocols.A2A;

/// <summary>Reads and writes the JSON of A2A: with the settings of its SDK, but with times in UTC to the millisecond.</summary>
internal static class A2AJson
{
    public const string ContentType = "application/a2a+json";

    public static JsonSerializerOptions Options { get; } = new(A2AJsonUtilities.DefaultOptions) { Converters = { new UtcTimeConverter() } };

    public static T Read<T>(JsonNode json)
    {
        try
        {
            return json.Deserialize<T>(Options) ?? throw new JsonException("It is null.");
        }
        catch (JsonException wrong)
        {
            throw new A2AException($"The request is not a {typeof(T).Name}: {wrong.Message}", wrong, A2AErrorCode.InvalidParams);
        }
    }

    private sealed class UtcTimeConverter : TimeConverter
    {
        public override void Write(Utf8JsonWriter writer, DateTimeOffset value, JsonSerializerOptions options) =>
            writer.WriteStringValue(value.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture));
    }
}
