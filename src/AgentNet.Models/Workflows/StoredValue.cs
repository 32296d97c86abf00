using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using System.Text.RegularExpressions;
using AgentNet.AI.Inspection;
using AgentNet.AI.Requests;
using AgentNet.Durable.Values;
using Microsoft.Agents.AI;
using Microsoft.Agents.AI.Workflows;

namespace AgentNet.Models.Workflows;

/// <summary>A message, output, event or state of a workflow. It is stored with its type, since the framework routes by types.</summary>
internal sealed partial class StoredValue : IJsonOnDeserialized
{
    public static readonly JsonSerializerOptions Options = new(AgentAbstractionsJsonUtilities.DefaultOptions)
    {
        WriteIndented = false,
        IncludeFields = true,
        Converters = { new PortableConverter() },
        TypeInfoResolver = AgentAbstractionsJsonUtilities.DefaultOptions.TypeInfoResolver!.WithAddedModifier(ResultJson.UsePrivateMembers),
    };

    private object? _value;

    public required string Type { get; init; }

    /// <summary>Null if the value cannot be stored.</summary>
    public JsonElement? Json { get; init; }

    [JsonIgnore]
    public bool IsLost => _value is null;

    /// <summary>The object itself in the attempt that has made it, and a copy in a replay.</summary>
    [JsonIgnore]
    public object Value => _value ?? throw new PermanentTaskException(
        "not-durable", $"The workflow cannot continue, since a '{Type}' could not be stored. Use a record instead, and submit the task again.");

    /// <param name="warn">Gets a sentence if a replay would not have the same value.</param>
    public static StoredValue? Of(object? value, Action<string> warn)
    {
        if (value is null) return null;

        var type = ReadableTypeOf(value);
        var name = Versions().Replace(type.AssemblyQualifiedName!, "");
        try
        {
            var json = Write(value, warn);
            var hasHiddenFields = json.GetRawText() == "{}" && Options.GetTypeInfo(type) is { Kind: JsonTypeInfoKind.Object, Properties: [] }
                && FrameworkMembers.FieldsOf(type).Any();
            if (hasHiddenFields || !JsonElement.DeepEquals(json, Write(Read(json, type), warn)))
                warn($"a {type.Name} is not the same when it is read from JSON. Use a record, or give its properties setters.");
            return new StoredValue { Type = name, Json = json, _value = value };
        }
        catch (Exception error)
        {
            // Getters, setters and constructors of the type may throw anything.
            warn($"a {type.Name} cannot be stored as JSON and read back ({error.GetType().Name}). Use a record.");
            return new StoredValue { Type = name, _value = value };
        }
    }

    /// <summary>Returns null for a value that has no JSON.</summary>
    public static string? TryWrite(object? value, JsonSerializerOptions? options = null)
    {
        try
        {
            return JsonSerializer.Serialize(value, value?.GetType() ?? typeof(object), options ?? Options);
        }
        catch (Exception)
        {
            return null;
        }
    }

    /// <summary>Gives an object the content of this value, so that other references to it stay valid. Returns false if it cannot hold that.</summary>
    public bool TryCopyTo(object? target)
    {
        if (target is null or string or ValueType || target.GetType() != Value.GetType()) return false;

        if (target is Array array)
        {
            if (array.Length != ((Array)Value).Length) return false;
            Array.Copy((Array)Value, array, array.Length);
        }
        else if (FindInterface(target.GetType(), typeof(ICollection<>)) is { } collection)
        {
            if (collection.GetMethod("get_IsReadOnly")!.Call<bool>(target)) return false;
            collection.GetMethod("Clear")!.Call<object>(target);
            foreach (var item in (System.Collections.IEnumerable)Value) collection.GetMethod("Add")!.Call<object>(target, [item]);
        }
        else
        {
            foreach (var field in FrameworkMembers.FieldsOf(target.GetType())) field.SetValue(target, field.GetValue(Value));
        }

        return true;
    }

    // Read together with its step, so that a value that no longer fits the code holds the task.
    void IJsonOnDeserialized.OnDeserialized()
    {
        if (Json is { } json) _value = Read(json, System.Type.GetType(Type) ?? throw new JsonException($"The program has no type '{Type}'."));
    }

    // Events usually hand their data to the base class, and have no constructor that JSON could use.
    private static JsonElement Write(object value, Action<string> warn) => value is WorkflowEvent
        ? Write(FrameworkMembers.FieldsOf(value.GetType()).ToDictionary(FrameworkMembers.NameOf, field => Of(field.GetValue(value), warn)), warn)
        : JsonSerializer.SerializeToElement(value, value.GetType(), Options);

    private static object Read(JsonElement json, Type type)
    {
        if (!type.IsAssignableTo(typeof(WorkflowEvent))) return json.Deserialize(type, Options)!;

        var fields = json.Deserialize<Dictionary<string, StoredValue?>>(Options)!;
        var happened = RuntimeHelpers.GetUninitializedObject(type);
        foreach (var field in FrameworkMembers.FieldsOf(type)) field.SetValue(happened, fields.GetValueOrDefault(FrameworkMembers.NameOf(field))?._value);
        return happened;
    }

    /// <summary>Queries and collection expressions have types that cannot be created, and come back as lists.</summary>
    private static Type ReadableTypeOf(object value)
    {
        var type = value.GetType();
        var isHidden = !type.IsArray && (type.Name.StartsWith('<') || type.Namespace == "System.Linq");
        return isHidden && FindInterface(type, typeof(IEnumerable<>)) is { } items ? typeof(List<>).MakeGenericType(items.GenericTypeArguments) : type;
    }

    private static Type? FindInterface(Type type, Type generic) =>
        Array.Find(type.GetInterfaces(), one => one.IsGenericType && one.GetGenericTypeDefinition() == generic);

    [GeneratedRegex(@", (Version|Culture|PublicKeyToken)=[^,\]]+")]
    private static partial Regex Versions();

    private sealed class PortableConverter : JsonConverter<PortableValue>
    {
        public override PortableValue Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            new(JsonSerializer.Deserialize<StoredValue>(ref reader, options)!.Value);

        public override void Write(Utf8JsonWriter writer, PortableValue value, JsonSerializerOptions options) =>
            JsonSerializer.Serialize(writer, Of(value.As<object>(), loss => throw new JsonException(loss)), options);
    }
}
