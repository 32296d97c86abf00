using System.Buffers;
using System.Globalization;
using System.Net;
using System.Numerics;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using AgentNet.Schemas;
using AgentNet.Sealing;

namespace AgentNet.Agents;

/// <summary>The JSON options for inputs and results: as in web APIs, with enums as strings. Unknown members are refused.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class AgentJson
{
    private static readonly Type[] WrittenAsText = [typeof(IPAddress), typeof(IPEndPoint), typeof(BigInteger)];

    public static JsonSerializerOptions Options { get; } = new(JsonSerializerDefaults.Web)
    {
        NumberHandling = JsonNumberHandling.Strict,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,

        // Other languages and databases may write members in any order.
        AllowOutOfOrderMetadataProperties = true,

        // People read results, so characters are not escaped more than JSON needs. Web pages encode them again.
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        Converters =
        {
            new EnumConverter(),
            new TextConverter<TimeSpan>(Duration.TryParse, (json, value) => json.WriteStringValue(value.ToString("c"))),
            new TextConverter<DateTime>(IsoTime.TryParse, (json, value) => json.WriteStringValue(value)),
            new TextConverter<DateTimeOffset>(IsoTime.TryParse, (json, value) => json.WriteStringValue(value)),
            new TextConverter<IPAddress>(IPAddress.TryParse!, (json, value) => json.WriteStringValue(value.ToString())),
            new TextConverter<IPEndPoint>(IPEndPoint.TryParse!, (json, value) => json.WriteStringValue(value.ToString())),
            new TextConverter<BigInteger>(
                (string text, out BigInteger value) => BigInteger.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out value),
                (json, value) => json.WriteStringValue(value.ToString(CultureInfo.InvariantCulture))),
        },
        TypeInfoResolver = new DefaultJsonTypeInfoResolver { Modifiers = { FieldMembers.Add } },
    };

    /// <summary>Parses a text that a person may have typed. Returns null if it is not JSON.</summary>
    public static JsonNode? TryParse(string text)
    {
        try
        {
            return JsonNode.Parse(text);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>Reads a value. Integers may be written as 5.0 or 1e2, as Python, JavaScript and language models do.</summary>
    internal static object? Read(ReadOnlySpan<byte> json, Type type, JsonSerializerOptions? options = null)
    {
        options ??= Options;
        try
        {
            return JsonSerializer.Deserialize(json, type, options);
        }
        catch (JsonException) when (HasWholeNumbersWithPoint(json, out var plain))
        {
            return JsonSerializer.Deserialize(plain, type, options);
        }
    }

    internal static bool IsText(Type type) => WrittenAsText.Contains(type) || SealedConverter.IsSealed(type);

    private static bool HasWholeNumbersWithPoint(ReadOnlySpan<byte> json, out byte[] plain)
    {
        var reader = new Utf8JsonReader(json);
        var (written, copied) = (new ArrayBufferWriter<byte>(), 0);
        while (reader.Read())
        {
            if (reader.TokenType != JsonTokenType.Number || reader.ValueSpan.IndexOfAny(".eE"u8) < 0) continue;
            if (!reader.TryGetDecimal(out var number) || number != decimal.Truncate(number)) continue;

            written.Write(json[copied..(int)reader.TokenStartIndex]);
            written.Write(Encoding.ASCII.GetBytes(number.ToString("0", CultureInfo.InvariantCulture)));
            copied = (int)reader.TokenStartIndex + reader.ValueSpan.Length;
        }

        plain = [.. written.WrittenSpan, .. json[copied..]];
        return copied > 0;
    }
}
