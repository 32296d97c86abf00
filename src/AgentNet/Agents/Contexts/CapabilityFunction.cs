using AgentNet.Messages;

namespace AgentNet.Agents;

/// <summary>A capability as a function for language models and MCP, which take and return objects only. Any other input or result becomes a field of an object.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class CapabilityFunction(Capability capability)
{
    public const string Input = "input";
    public const string Result = "result";

    private readonly JsonObject? _input = Parse(capability.InputSchema);
    private readonly JsonObject? _output = Parse(capability.OutputSchema);

    public Capability Capability => capability;

    /// <summary>The name of the capability with the characters that models allow.</summary>
    public string Name { get; } = NameOf(capability.Name);

    public JsonObject InputSchema => IsObject(_input) ? WithoutNull(_input!) : Wrap(Input, _input, isRequired: _input is not null && !HasType(_input, "null"));

    /// <summary>The JSON Schema of the result; null when it may be anything.</summary>
    public JsonObject? OutputSchema => _output is null ? null : IsObject(_output) ? WithoutNull(_output) : Wrap(Result, _output, isRequired: true);

    public static string NameOf(string capability) =>
        string.Concat(capability.Select(letter => char.IsAsciiLetterOrDigit(letter) || letter is '_' or '-' ? letter : '_'));

    /// <summary>Turns the arguments of a call into the input of the capability.</summary>
    public object? InputOf<T>(IDictionary<string, T> arguments) =>
        !IsObject(_input) ? arguments.TryGetValue(Input, out var input) ? input : null
        : arguments.Count == 0 && HasType(_input, "null") ? null
        : new Dictionary<string, T>(arguments);

    /// <summary>Turns a result into JSON that fits the <see cref="OutputSchema"/>.</summary>
    public JsonNode? ToOutput(JsonNode? result) => IsObject(_output) ? result ?? new JsonObject() : new JsonObject { [Result] = result };

    private static JsonObject? Parse(string text)
    {
        var schema = text == "" ? null : JsonNode.Parse(text) as JsonObject;

        // JSON Schema writes "anything" as true, and many clients take only an object.
        foreach (var (name, _) in (schema?["properties"] as JsonObject ?? []).Where(field => field.Value?.GetValueKind() == JsonValueKind.True).ToList())
            schema!["properties"]![name] = new JsonObject();
        return schema;
    }

    private static bool IsObject(JsonObject? schema) => HasType(schema, "object") && (schema!["type"] is JsonValue || HasType(schema, "null"));

    private static bool HasType(JsonObject? schema, string type) =>
        schema?["type"] is JsonArray several ? several.Any(one => $"{one}" == type) : $"{schema?["type"]}" == type;

    /// <summary>Makes a schema accept objects only, since MCP has no null. An empty object stands for it.</summary>
    private static JsonObject WithoutNull(JsonObject schema)
    {
        if (schema["type"] is JsonValue) return schema;

        var always = (JsonObject)schema.DeepClone();
        always["type"] = "object";
        always.Remove("required");
        return always;
    }

    private static JsonObject Wrap(string field, JsonObject? schema, bool isRequired)
    {
        // References start at the root of the document, where this schema no longer is.
        var moved = JsonNode.Parse((schema ?? []).ToJsonString().Replace("\"$ref\":\"#", $"\"$ref\":\"#/properties/{field}"));
        var wrapped = new JsonObject { ["type"] = "object", ["properties"] = new JsonObject { [field] = moved } };
        if (isRequired) wrapped["required"] = new JsonArray(field);
        return wrapped;
    }
}
