using System.Reflection;
using System.Text.Json.Serialization.Metadata;

namespace AgentNet.History;

/// <summary>Reads the results of steps and calls back from JSON, also into entities that hide their setters and constructors.</summary>
internal static class ResultJson
{
    private const BindingFlags AnyInstance = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    private static readonly JsonSerializerOptions Options = new(AgentJson.Options)
    {
        TypeInfoResolver = AgentJson.Options.TypeInfoResolver!.WithAddedModifier(UsePrivateMembers),
    };

    public static object? Read(ReadOnlySpan<byte> json, Type type) => AgentJson.Read(json, type, Options);

    /// <summary>Whether an exception says that JSON does not fit a type.</summary>
    public static bool IsMismatch(Exception error) =>
        error is JsonException or NotSupportedException or InvalidOperationException or PermanentTaskException { Code: "signal-mismatch" };

    /// <summary>Returns in a sentence what a value loses when it is read back from its JSON, or null if it loses nothing.</summary>
    public static string? FindLoss(object? value, byte[] json, Type type)
    {
        if (value is null || type == typeof(string) || type.IsPrimitive || value is JsonElement or JsonNode or byte[]) return null;

        try
        {
            var copy = Read(json, type);
            if (Options.GetTypeInfo(value.GetType()) is { Kind: JsonTypeInfoKind.Object } info)
            {
                if (copy?.GetType() != value.GetType()) return $"a {value.GetType().Name} is read back as a {copy?.GetType().Name}.";
                if (info.Properties.Count == 0 && type.GetFields(AnyInstance) is [var field, ..]) return $"its field {field.Name} is not stored.";
            }

            var again = JsonSerializer.SerializeToUtf8Bytes(copy, type, AgentJson.Options);
            return again.AsSpan().SequenceEqual(json) || JsonFields.FindDiffering(JsonFields.Hash(json), JsonFields.Hash(again)) is not [_, ..] lost
                ? null
                : $"{string.Join(", ", lost.Take(5))} cannot be read back.";
        }
        catch (Exception unreadable)
        {
            // Constructors and setters of the result's type may throw anything.
            return unreadable.Message;
        }
    }

    private static void UsePrivateMembers(JsonTypeInfo type)
    {
        if (type.Kind != JsonTypeInfoKind.Object) return;

        foreach (var property in type.Properties)
            if (property is { Get: not null, Set: null, AttributeProvider: PropertyInfo { SetMethod: not null } member }) property.Set = member.SetValue;

        var lacksConstructor = type is { CreateObject: null, ConstructorAttributeProvider: null, Type.IsAbstract: false };
        if (lacksConstructor && type.Type.GetConstructor(AnyInstance, []) is { } hidden) type.CreateObject = () => hidden.Invoke(null);
    }
}
