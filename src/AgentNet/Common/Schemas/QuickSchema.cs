using System.Text;

namespace AgentNet.Common.Schemas;

/// <summary>
/// Recognizes JSON that fits a schema with only the most common keywords, without building a document. The complete evaluation takes about twenty
/// times as long, and explains violations.
/// </summary>
internal sealed class QuickSchema
{
    private const int MaxProperties = 64;

    private static readonly string[] Annotations = ["title", "description", "default", "examples", "$schema", "$comment", "deprecated", "readOnly", "writeOnly"];

    private readonly HashSet<string>? _types;
    private readonly byte[][]? _choices;
    private readonly string _format = "";
    private readonly long? _minimum;
    private readonly long? _maximum;
    private readonly int _maxLength = int.MaxValue;
    private readonly QuickSchema? _items;
    private readonly QuickSchema? _others;
    private readonly List<(byte[] Name, QuickSchema? Schema)> _properties = [];
    private readonly ulong _required;
    private readonly bool _allowsOthers = true;

    /// <exception cref="NotSupportedException">The schema uses other keywords.</exception>
    private QuickSchema(JsonElement schema)
    {
        foreach (var keyword in schema.EnumerateObject())
        {
            switch (keyword.Name)
            {
                case "type":
                    _types = keyword.Value.ValueKind == JsonValueKind.String ? [keyword.Value.GetString()!] : [.. keyword.Value.EnumerateArray().Select(type => type.GetString()!)];
                    break;
                case "enum" when keyword.Value.EnumerateArray().All(choice => choice.ValueKind == JsonValueKind.String):
                    _choices = [.. keyword.Value.EnumerateArray().Select(choice => Encoding.UTF8.GetBytes(choice.GetString()!))];
                    break;
                case "format" when keyword.Value.GetString() is "int32" or "int64":
                    _format = keyword.Value.GetString()!;
                    break;
                case "minimum" when keyword.Value.TryGetInt64(out var minimum):
                    _minimum = minimum;
                    break;
                case "maximum" when keyword.Value.TryGetInt64(out var maximum):
                    _maximum = maximum;
                    break;
                case "maxLength" when keyword.Value.TryGetInt32(out var length) && length >= 0:
                    _maxLength = length;
                    break;
                case "items":
                    _items = Read(keyword.Value);
                    break;
                case "properties":
                    _properties = [.. keyword.Value.EnumerateObject().Select(property => (Encoding.UTF8.GetBytes(property.Name), Read(property.Value)))];
                    break;
                case "additionalProperties":
                    _allowsOthers = keyword.Value.ValueKind != JsonValueKind.False;
                    _others = _allowsOthers ? Read(keyword.Value) : null;
                    break;
                case "required":
                    break;
                default:
                    if (!Annotations.Contains(keyword.Name)) throw new NotSupportedException(keyword.Name);
                    break;
            }
        }

        if (_properties.Count > MaxProperties) throw new NotSupportedException("too many properties");
        if (!schema.TryGetProperty("required", out var required)) return;

        foreach (var name in required.EnumerateArray())
        {
            var index = _properties.FindIndex(property => name.ValueEquals(property.Name));
            _required |= index < 0 ? throw new NotSupportedException("required, but not described") : 1UL << index;
        }
    }

    /// <summary>Returns null if the schema needs the complete evaluation.</summary>
    public static QuickSchema? Of(string schema)
    {
        try
        {
            return Read(JsonElement.Parse(schema));
        }
        catch (Exception unusual) when (unusual is NotSupportedException or InvalidOperationException)
        {
            return null;
        }
    }

    /// <summary>Whether the JSON certainly fits. If this returns false, only the complete evaluation can tell.</summary>
    public bool Accepts(ReadOnlySpan<byte> json)
    {
        try
        {
            var reader = new Utf8JsonReader(json);
            return reader.Read() && Accepts(ref reader) && !reader.Read();
        }
        catch (Exception invalid) when (invalid is JsonException or InvalidOperationException)
        {
            return false;
        }
    }

    // The schema true accepts everything.
    private static QuickSchema? Read(JsonElement schema) => schema.ValueKind == JsonValueKind.True ? null : new(schema);

    private static bool Accepts(QuickSchema? schema, ref Utf8JsonReader reader) => schema is null ? reader.TrySkip() : schema.Accepts(ref reader);

    private bool Accepts(ref Utf8JsonReader reader)
    {
        switch (reader.TokenType)
        {
            case JsonTokenType.String:
                // A text has no more characters than bytes.
                return Allows("string") && reader.ValueSpan.Length <= _maxLength && (_choices is null || IsChoice(ref reader));
            case JsonTokenType.Number:
                // 1.0 is an integer too, which the complete evaluation knows.
                return _choices is null && (Allows("number") || (Allows("integer") && reader.TryGetInt64(out _))) && IsInRange(ref reader)
                    && _format switch { "int32" => reader.TryGetInt32(out _), "int64" => reader.TryGetInt64(out _), _ => true };
            case JsonTokenType.True or JsonTokenType.False:
                return _choices is null && Allows("boolean");
            case JsonTokenType.Null:
                return _choices is null && Allows("null");
            case JsonTokenType.StartArray:
                if (_choices is not null || !Allows("array")) return false;

                while (reader.Read() && reader.TokenType != JsonTokenType.EndArray)
                    if (!Accepts(_items, ref reader)) return false;
                return true;
            default:
                return _choices is null && Allows("object") && AcceptsProperties(ref reader);
        }
    }

    private bool AcceptsProperties(ref Utf8JsonReader reader)
    {
        var found = 0UL;
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            var index = 0;
            while (index < _properties.Count && !reader.ValueTextEquals(_properties[index].Name)) index++;
            if (index == _properties.Count && !_allowsOthers) return false;

            reader.Read();
            if (!Accepts(index < _properties.Count ? _properties[index].Schema : _others, ref reader)) return false;
            if (index < _properties.Count) found |= 1UL << index;
        }

        return (found & _required) == _required;
    }

    private bool IsInRange(ref Utf8JsonReader reader) =>
        (_minimum is null && _maximum is null) || (reader.TryGetInt64(out var number) && number >= (_minimum ?? number) && number <= (_maximum ?? number));

    private bool IsChoice(ref Utf8JsonReader reader)
    {
        foreach (var choice in _choices!)
            if (reader.ValueTextEquals(choice)) return true;
        return false;
    }

    private bool Allows(string type) => _types?.Contains(type) != false;
}
