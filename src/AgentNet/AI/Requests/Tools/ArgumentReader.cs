using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using AgentNet.AI.Inspection;
using AgentNet.Tasks.Inputs;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Requests.Tools;

/// <summary>Finds the values that a function gets from arguments: through the types of its method, or else through its schema.</summary>
internal sealed class ArgumentReader(AIFunction function)
{
    private static readonly ConditionalWeakTable<JsonSerializerOptions, JsonSerializerOptions> CompleteOptions = [];

    private readonly ParameterInfo[]? _parameters = function.UnderlyingMethod?.GetParameters();

    public static JsonNode? ToJson(object? value) => JsonSerializer.SerializeToNode(value, ChatInput.Json);

    /// <summary>Returns the part of a schema that a "$ref" names, or the schema itself.</summary>
    public static JsonElement Resolve(JsonElement schema, JsonElement root) => schema.TextOf("$ref") is ['#', ..] pointer
        ? pointer.Split('/').Skip(1).Aggregate(root, (part, name) => part.Find(name) ?? default)
        : schema;

    /// <summary>Returns all arguments with their defaults, at any depth.</summary>
    /// <param name="onlyDeclared">Leaves out what the schema does not know, and has null for a required value that is missing.</param>
    public JsonObject Read(AIFunctionArguments arguments, bool onlyDeclared)
    {
        var given = new JsonObject(arguments.Where(one => one.Value is not TaskContext).Select(one => KeyValuePair.Create(one.Key, ToJson(one.Value))));
        var read = (JsonObject)Complete(given, function.JsonSchema, onlyDeclared)!;
        if (_parameters is null) return read;

        var declared = ApprovalQuestion.ParametersOf(function).ToHashSet();
        foreach (var name in given.Select(argument => argument.Key).Except(declared)) read.Remove(name);
        foreach (var parameter in _parameters.Where(parameter => declared.Contains(parameter.Name ?? "")))
        {
            if (parameter.ParameterType == typeof(TaskContext)) read.Remove(parameter.Name!);
            else if (given[parameter.Name!] is { } value && TryBind(value, parameter.ParameterType) is { } bound) read[parameter.Name!] = bound;
        }

        return read;
    }

    /// <summary>Returns options that write all that can be read, and nothing that is only computed.</summary>
    private static JsonSerializerOptions WriteAll(JsonSerializerOptions options) => new(options)
    {
        TypeInfoResolver = (options.TypeInfoResolver ?? new DefaultJsonTypeInfoResolver()).WithAddedModifier(type =>
        {
            foreach (var property in type.Properties.Where(property => property is { Get: not null, IsExtensionData: false }))
            {
                var handling = property.ObjectCreationHandling ?? type.PreferredPropertyObjectCreationHandling ?? options.PreferredObjectCreationHandling;
                var isRead = property.Set is not null || property.AssociatedParameter is not null || handling == JsonObjectCreationHandling.Populate;
                property.ShouldSerialize = (_, _) => isRead;
            }
        }),
    };

    private JsonNode? TryBind(JsonNode value, Type type)
    {
        try
        {
            var options = function.JsonSerializerOptions;
            return JsonSerializer.SerializeToNode(value.Deserialize(type, options), type, CompleteOptions.GetValue(options, WriteAll));
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            // The converters and constructors of the program may throw anything, and a middleware may convert the value first.
            return null;
        }
    }

    private JsonNode? Complete(JsonNode? value, JsonElement schema, bool onlyDeclared)
    {
        schema = Resolve(schema, function.JsonSchema);
        if (value is JsonArray items) return new JsonArray([.. items.Select(item => Complete(item, schema.Find("items") ?? default, onlyDeclared))]);
        if (value is not JsonObject fields || schema.Find("properties") is not { ValueKind: JsonValueKind.Object } properties)
        {
            var isUnknownChoice = schema.Find("enum") is not null && !schema.ItemsOf("enum").Any(choice => $"{choice}" == $"{value}");
            return onlyDeclared && isUnknownChoice ? null : value?.DeepClone();
        }

        JsonObject complete = [];
        foreach (var property in properties.EnumerateObject())
        {
            if (fields.TryGetPropertyValue(property.Name, out var given))
                complete[property.Name] = Complete(given, property.Value, onlyDeclared);
            else if (property.Value.ValueKind == JsonValueKind.Object && property.Value.TryGetProperty("default", out var usual))
                complete[property.Name] = JsonNode.Parse(usual.GetRawText());
            else if (onlyDeclared && ArgumentComparer.IsRequired(schema, property.Name))
                complete[property.Name] = null;
        }

        foreach (var (name, other) in onlyDeclared ? [] : fields) complete.TryAdd(name, other?.DeepClone());
        return complete;
    }
}
