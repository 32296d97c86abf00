using System.Buffers.Text;
using System.Globalization;
using AgentNet.Schemas;
using AgentNet.Sealing;
using Json.Schema;

namespace AgentNet.Common.Schemas;

/// <summary>
/// The "format" of C# types in their schemas, named as in OpenAPI. It rejects values that the type cannot hold: JSON Schema alone would accept 3000000000 for an int.
/// </summary>
internal static class TypeFormats
{
    public const string DateTime = "iso-date-time";
    public const string Time = "iso-time";
    public const string Address = "iri-reference";
    public const string Bytes = "byte";
    public const string Sealed = "sealed-value";

    private static readonly Dictionary<Type, (string Name, Int128 Min, Int128 Max)> Integers = new()
    {
        [typeof(sbyte)] = ("int8", sbyte.MinValue, sbyte.MaxValue),
        [typeof(short)] = ("int16", short.MinValue, short.MaxValue),
        [typeof(int)] = ("int32", int.MinValue, int.MaxValue),
        [typeof(long)] = ("int64", long.MinValue, long.MaxValue),
        [typeof(byte)] = ("uint8", byte.MinValue, byte.MaxValue),
        [typeof(ushort)] = ("uint16", ushort.MinValue, ushort.MaxValue),
        [typeof(uint)] = ("uint32", uint.MinValue, uint.MaxValue),
        [typeof(ulong)] = ("uint64", ulong.MinValue, ulong.MaxValue),
    };

    /// <summary>Returns null if the type needs no format.</summary>
    public static string? Of(Type type) =>
        Integers.TryGetValue(type, out var integer) ? integer.Name
        : type == typeof(DateTime) ? DateTime
        : type == typeof(TimeOnly) ? Time
        : type == typeof(Uri) ? Address
        : type == typeof(byte[]) || type == typeof(Memory<byte>) || type == typeof(ReadOnlyMemory<byte>) ? Bytes
        : SealedConverter.IsSealed(type) ? Sealed
        : null;

    public static FormatRegistry CreateRegistry()
    {
        var formats = new FormatRegistry();
        foreach (var (name, min, max) in Integers.Values)
        {
            formats.Register(new PredicateFormat(name, value => value.ValueKind != JsonValueKind.Number
                || (decimal.TryParse(value.GetRawText(), NumberStyles.Float, CultureInfo.InvariantCulture, out var number) && number >= (decimal)min && number <= (decimal)max)));
        }

        RegisterText(DateTime, value => IsoTime.TryParse(value.GetString()!, out DateTime _));
        RegisterText(Time, value => TimeOnly.TryParseExact(value.GetString(), ["HH:mm", "HH:mm:ss", "HH:mm:ss.FFFFFFF"], CultureInfo.InvariantCulture, DateTimeStyles.None, out _));
        RegisterText(Address, value => Uri.TryCreate(value.GetString(), UriKind.RelativeOrAbsolute, out _));
        RegisterText(Bytes, value => Base64.IsValid(value.GetString()));
        RegisterText(Sealed, value => Jwe.IsValid(value.GetString()!));
        return formats;

        void RegisterText(string name, Func<JsonElement, bool> isValid) =>
            formats.Register(new PredicateFormat(name, value => value.ValueKind != JsonValueKind.String || isValid(value)));
    }
}
