using System.Text.Json;
using System.Text.Json.Serialization;

namespace AgentNet.Sealing;

/// <summary>Reads and writes a <see cref="Sealed{T}"/> as its text.</summary>
internal sealed class SealedConverter : JsonConverterFactory
{
    public static bool IsSealed(Type type) => type.IsGenericType && type.GetGenericTypeDefinition() == typeof(Sealed<>);

    public override bool CanConvert(Type typeToConvert) => IsSealed(typeToConvert);

    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
        (JsonConverter)Activator.CreateInstance(typeof(Converter<>).MakeGenericType(typeToConvert.GenericTypeArguments))!;

    private sealed class Converter<T> : JsonConverter<Sealed<T>>
    {
        public override Sealed<T> Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            reader.TokenType == JsonTokenType.String && reader.GetString() is { } text && Jwe.IsValid(text) ? new(text) : throw new JsonException(Jwe.Advice);

        public override void Write(Utf8JsonWriter writer, Sealed<T> value, JsonSerializerOptions options) => writer.WriteStringValue(value.ToString());
    }
}
