using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using AgentNet.Agents;
using AgentNet.Sealing;
using Microsoft.Extensions.AI;

namespace AgentNet.Common.Schemas;

/// <summary>
/// Creates the JSON Schema of a C# type. It accepts every value that the serializer writes, and the serializer can read every value that
/// it accepts. The generator of Microsoft.Extensions.AI does most of the work; this class corrects what it omits or gets wrong, node by node.
/// </summary>
internal sealed class TypeSchema
{
    private const string Nothing = "not";
    private const string Comment = "$comment";
    private const string DurationPattern = @"^-?(\d+\.)?\d\d:[0-5]\d:[0-5]\d(\.\d{1,7})?$|^(\d+(\.\d+)?(ms|s|m|h|d))+$";

    // The generator can describe these types, but only if they have no custom converter.
    private static readonly Type[] KnownToGenerator = [typeof(TimeSpan), typeof(DateTime), typeof(DateTimeOffset)];
    private static readonly JsonSerializerOptions GeneratorOptions = CreateGeneratorOptions();

    private readonly bool _isInput;

    private TypeSchema(bool isInput) => _isInput = isInput;

    private Action<JsonObject, JsonTypeInfo>? AddRules { get; init; }

    /// <param name="declared">The parameter that takes the value, or the return parameter of a method; null if only the type is known.</param>
    /// <param name="addRules">Gets the finished schema of each object.</param>
    /// <exception cref="NotSupportedException">No value of this type can be read or written.</exception>
    public static JsonNode Of(Type type, ParameterInfo? declared, Action<JsonObject, JsonTypeInfo>? addRules = null)
    {
        var isResult = declared?.Position == -1;
        var options = new AIJsonSchemaCreateOptions { TransformSchemaNode = new TypeSchema(isInput: !isResult) { AddRules = addRules }.Correct };
        var schema = JsonNode.Parse(AIJsonUtilities.CreateJsonSchema(type, serializerOptions: GeneratorOptions, inferenceOptions: options).GetRawText())!;
        if (IsNothing(schema)) throw new NotSupportedException($"{schema[Comment]}");
        if (declared is null) return schema;

        // For Task<Person?>, the nullability of Person counts.
        var nullability = new NullabilityInfoContext().Create(declared);
        if (isResult && nullability.Type != type && nullability.GenericTypeArguments is [var result] && result.Type == type) nullability = result;

        AllowNullItems(schema, nullability);
        var mayBeNull = declared.HasDefaultValue || (nullability.ReadState != NullabilityState.NotNull && !type.IsValueType);
        return mayBeNull ? AllowNull(schema) : schema;
    }

    private static JsonSerializerOptions CreateGeneratorOptions()
    {
        var options = new JsonSerializerOptions(AgentJson.Options) { TypeInfoResolver = new GeneratorTypes() };
        foreach (var converter in options.Converters.Where(converter => KnownToGenerator.Contains(converter.Type)).ToList()) options.Converters.Remove(converter);
        return options;
    }

    /// <summary>Called for the members of a type before the type itself.</summary>
    private JsonNode Correct(AIJsonSchemaCreateContext context, JsonNode node)
    {
        var (type, member) = (Nullable.GetUnderlyingType(context.TypeInfo.Type) ?? context.TypeInfo.Type, context.PropertyAttributeProvider as MemberInfo);
        if (FindProblem(type, node as JsonObject) is { } problem)
        {
            // A computed property is written but never read, so an input may have any value there.
            if (_isInput && context.PropertyInfo is { Set: null, AssociatedParameter: null }) return new JsonObject();
            return MayBeNull(context.PropertyInfo) ? new JsonObject { ["type"] = "null" } : new JsonObject { [Comment] = problem, [Nothing] = true };
        }

        if (AgentJson.IsText(type))
        {
            node = node as JsonObject ?? [];
            node["type"] = MayBeNull(context.PropertyInfo) ? new JsonArray("string", "null") : "string";
        }

        if (node is not JsonObject schema || schema.ContainsKey("$ref")) return node;

        if (type == typeof(TimeSpan)) schema["pattern"] = DurationPattern;
        if (TypeFormats.Of(type) is { } format) schema["format"] = format;
        if (type.IsEnum && type.IsDefined(typeof(FlagsAttribute))) AllowType(schema, "integer");
        if (HandlingOfNumbers(context) > JsonNumberHandling.Strict && (HasType(schema, "integer") || HasType(schema, "number"))) AllowType(schema, "string");
        if (type.IsAssignableTo(typeof(ITuple))) schema["required"] = new JsonArray([.. context.TypeInfo.Properties.Select(property => (JsonNode)property.Name)]);
        if (context.TypeInfo.Properties.Any(property => property.IsExtensionData)) schema.Remove("additionalProperties");
        if (GeneratorTypes.IsShownAsNullable(context.TypeInfo.Type, member)) schema["type"] = schema["type"]![0]!.DeepClone();
        DescribeSealedParts(schema, context.TypeInfo);
        SchemaRules.CorrectBounds(schema);
        if (AddRules is not null && AgentJson.Options.GetTypeInfo(type) is { Kind: JsonTypeInfoKind.Object } info) AddRules(schema, info);
        if (member is PropertyInfo declared) AllowNullItems(schema, new NullabilityInfoContext().Create(declared));
        return schema;
    }

    /// <summary>The generator skips items and optional members that have a custom converter. Plain text would be accepted there, and stored.</summary>
    private void DescribeSealedParts(JsonObject schema, JsonTypeInfo info)
    {
        if (info.Kind != JsonTypeInfoKind.None && info.ElementType is { } item && SealedConverter.IsSealed(item))
            schema[info.Kind == JsonTypeInfoKind.Dictionary ? "additionalProperties" : "items"] = Describe([], mayBeNull: false);

        foreach (var property in info.Properties.Where(property => SealedConverter.IsSealed(property.PropertyType)))
            if (schema["properties"]?[property.Name] is JsonObject described) Describe(described, MayBeNull(property));

        static JsonObject Describe(JsonObject part, bool mayBeNull)
        {
            part["type"] = mayBeNull ? new JsonArray("string", "null") : "string";
            part["format"] = TypeFormats.Sealed;
            return part;
        }
    }

    /// <summary>Explains why the type cannot be read from or written to JSON; returns null if it can.</summary>
    private string? FindProblem(Type type, JsonObject? schema)
    {
        if (IsNothing(schema) || IsResource(type)) return $"{NameOf(type)} cannot be represented in JSON.";
        if (_isInput && !CanRead(type)) return $"{NameOf(type)} cannot be read from JSON.";
        if (AgentJson.Options.GetTypeInfo(type).KeyType is { } key && key != typeof(object) && !CanRead(typeof(Dictionary<,>).MakeGenericType(key, typeof(object))))
            return $"{NameOf(key)} cannot be a key in JSON.";

        // An optional member of an unsupported type is a problem only for inputs that contain it.
        var members = (schema?["properties"] as JsonObject ?? []).Where(one => !_isInput || (schema!["required"] as JsonArray ?? []).Any(name => $"{name}" == one.Key));
        return members.Select(one => one.Value).Append(schema?["items"]).Append(schema?["additionalProperties"]).FirstOrDefault(IsNothing)?[Comment]?.ToString();
    }

    /// <summary>Tries to read an almost empty sample: the serializer rejects an unsupported type before it reads any member.</summary>
    private static bool CanRead(Type type)
    {
        var info = AgentJson.Options.GetTypeInfo(type);
        var sample = info.Kind switch
        {
            JsonTypeInfoKind.Enumerable => "[]",
            JsonTypeInfoKind.Dictionary => """{"0":null}""",
            JsonTypeInfoKind.Object when info.CreateObject is null && info.PolymorphismOptions is null => "{}",
            _ => null,
        };
        try
        {
            if (sample is not null) JsonSerializer.Deserialize(sample, type, AgentJson.Options);
            return true;
        }
        catch (Exception wrong)
        {
            return !(wrong is NotSupportedException or InvalidOperationException && wrong.Source == typeof(JsonSerializer).Assembly.GetName().Name);
        }
    }

    /// <summary>Whether the type is a stream, a connection or a running operation. Instead of failing, the serializer would write some of its properties.</summary>
    private static bool IsResource(Type type)
    {
        if (type == typeof(CancellationToken)) return true;
        if (!type.IsAssignableTo(typeof(IDisposable)) || AgentJson.Options.GetTypeInfo(type).Kind != JsonTypeInfoKind.Object) return false;

        for (var ancestor = type; ancestor is not null; ancestor = ancestor.BaseType)
            if (ancestor.IsAssignableTo(typeof(IDisposable)) && ancestor.Namespace?.StartsWith("System", StringComparison.Ordinal) == true) return true;
        return false;
    }

    private static JsonNumberHandling HandlingOfNumbers(AIJsonSchemaCreateContext context) =>
        context.PropertyInfo?.NumberHandling ?? context.DeclaringType?.GetCustomAttribute<JsonNumberHandlingAttribute>()?.Handling ?? JsonNumberHandling.Strict;

    private bool MayBeNull(JsonPropertyInfo? property) =>
        property is not null && (!property.PropertyType.IsValueType || Nullable.GetUnderlyingType(property.PropertyType) is not null) && (_isInput ? property.IsSetNullable : property.IsGetNullable);

    /// <summary>Allows null for the items of a List&lt;string?&gt;, which the generator does not.</summary>
    private static void AllowNullItems(JsonNode schema, NullabilityInfo declared)
    {
        var (key, item) = declared.GenericTypeArguments is [_, var value] ? ("additionalProperties", value) : ("items", declared.ElementType ?? declared.GenericTypeArguments.FirstOrDefault());
        if (item is null || (schema as JsonObject)?[key] is not { } items) return;

        AllowNullItems(items, item);
        if (item.ReadState != NullabilityState.NotNull && !item.Type.IsValueType) schema[key] = AllowNull(items.DeepClone());
    }

    private static JsonNode AllowNull(JsonNode node)
    {
        if (node is not JsonObject schema || schema.Count == 0) return node;
        if (!schema.ContainsKey("type")) return new JsonObject { ["anyOf"] = new JsonArray(schema, new JsonObject { ["type"] = "null" }) };

        AllowType(schema, "null");
        if (schema["enum"] is JsonArray values && !values.Contains(null)) values.Add(null);
        return schema;
    }

    private static void AllowType(JsonObject schema, string type)
    {
        if (schema["type"] is JsonValue only) schema["type"] = new JsonArray(only.DeepClone());
        if (!HasType(schema, type)) ((JsonArray)schema["type"]!).Add(type);
    }

    private static bool HasType(JsonObject schema, string type) =>
        schema["type"] is JsonArray several ? several.Any(one => $"{one}" == type) : $"{schema["type"]}" == type;

    private static bool IsNothing(JsonNode? node) => node is JsonObject schema && schema.ContainsKey(Nothing);

    private static string NameOf(Type type) => type.IsGenericType
        ? $"{type.Name.Split('`')[0]}<{string.Join(", ", type.GenericTypeArguments.Select(NameOf))}>"
        : type.Name;
}
