using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using AgentNet.Agents;
using AgentNet.Common.Schemas;

namespace AgentNet.Durable.Values;

/// <summary>Reads the results of steps and calls back from JSON, also into entities that hide their setters and constructors.</summary>
internal static class ResultJson
{
    private const BindingFlags AnyInstance = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    private static readonly ConcurrentDictionary<Type, bool> ReadOnlyTypes = [];

    private static readonly JsonSerializerOptions Options = new(AgentJson.Options)
    {
        TypeInfoResolver = AgentJson.Options.TypeInfoResolver!.WithAddedModifier(UsePrivateMembers),
    };

    private static readonly TolerantJson Tolerant = new(Options);

    /// <summary>Reads what the task itself has stored. An unknown field then shows that its code has changed.</summary>
    public static object? Read(ReadOnlySpan<byte> json, Type type) => AgentJson.Read(json, type, Options);

    /// <summary>Reads the result of another task, whose agent may add fields.</summary>
    public static TolerantValue ReadForeign(ReadOnlyMemory<byte> json, Type type) => Tolerant.ReadAndList(json, type);

    /// <summary>Whether an exception says that JSON does not fit a type.</summary>
    public static bool IsMismatch(Exception error) =>
        error is JsonException or NotSupportedException or InvalidOperationException or PermanentTaskException { Code: "signal-mismatch" };

    /// <summary>Returns in a sentence what the JSON of a value lacks, or null if it lacks nothing that can be seen.</summary>
    public static string? FindUnstored(object? value, Type type)
    {
        if (value is null || IsPlain(value) || Options.GetTypeInfo(value.GetType()) is not { Kind: JsonTypeInfoKind.Object } info) return null;

        var declared = Nullable.GetUnderlyingType(type) ?? type;
        if (declared != info.Type && Options.GetTypeInfo(declared).PolymorphismOptions is null) return $"a {info.Type.Name} is stored as a {declared.Name}.";

        // Private fields beside properties are usually their storage.
        var lost = info.Type.GetFields(AnyInstance).FirstOrDefault(field => info.Properties.Count == 0 || (field.IsPublic && !IsKnownToJson(field)));
        return lost is null ? null : $"its field {lost.Name} is not stored.";

        bool IsKnownToJson(FieldInfo field) =>
            field.IsDefined(typeof(JsonIgnoreAttribute)) || info.Properties.Any(property => (property.AttributeProvider as FieldInfo)?.Name == field.Name);
    }

    /// <summary>Reads the JSON of a value back, and compares both.</summary>
    /// <returns>In a sentence each, or null: what is in the JSON and cannot be read, or else how the copy differs although its JSON is the same.</returns>
    public static (string? Unreadable, string? Difference) Compare(object? value, ReadOnlyMemory<byte> json, Type type)
    {
        if (value is null || (IsPlain(value) && type != typeof(object))) return default;

        try
        {
            var copy = Read(json.Span, type);
            var again = JsonSerializer.SerializeToUtf8Bytes(copy, type, AgentJson.Options);
            return json.Span.SequenceEqual(again) || JsonFields.FindDiffering(JsonFields.Hash(json), JsonFields.Hash(again)) is not [_, ..] lost
                ? (null, ValueComparer.FindDifference(value, copy))
                : ($"{string.Join(", ", lost.Take(5))} cannot be read back.", null);
        }
        catch (Exception unreadable)
        {
            // Constructors and setters of the result's type may throw anything.
            return (unreadable.Message, null);
        }
    }

    /// <summary>Returns in a sentence which field of another task's result gets lost, since the type has it and cannot set it. Null if none does.</summary>
    public static string? FindUnreadable(object? value, ReadOnlyMemory<byte> json, Type type)
    {
        if (value is null || !HasReadOnlyProperty(type) || Tolerant.TryWrite(value, type) is not { } known) return null;

        var (sent, read) = (JsonFields.Hash(json), JsonFields.Hash(known));
        var lost = JsonFields.FindDiffering(sent, read).FindAll(read.ContainsKey);
        return lost.Count > 0 ? $"{string.Join(", ", lost.Take(5))} cannot be read back." : null;
    }

    /// <summary>Whether a type has a property that keeps a value, and that JSON cannot set. Only such results of calls are worth a check.</summary>
    private static bool HasReadOnlyProperty(Type type) => ReadOnlyTypes.GetOrAdd(type, static type => Options.GetTypeInfo(type).Properties.Any(property =>
        property is { Get: not null, Set: null, AssociatedParameter: null, AttributeProvider: PropertyInfo { GetMethod: { } getter } }
        && getter.IsDefined(typeof(CompilerGeneratedAttribute))));

    private static bool IsPlain(object value) => value is string or JsonElement or JsonNode or byte[] || value.GetType().IsPrimitive;

    public static void UsePrivateMembers(JsonTypeInfo type)
    {
        if (type.Kind != JsonTypeInfoKind.Object) return;

        foreach (var property in type.Properties)
            if (property is { Get: not null, Set: null, AttributeProvider: PropertyInfo { SetMethod: not null } member }) property.Set = member.SetValue;

        var lacksConstructor = type is { CreateObject: null, ConstructorAttributeProvider: null, Type.IsAbstract: false };
        if (lacksConstructor && type.Type.GetConstructor(AnyInstance, []) is { } hidden) type.CreateObject = () => hidden.Invoke(null);
    }
}
