using System.Text.Json;
using System.Text.Json.Nodes;

namespace AgentNet.Dashboard.Agents;

/// <summary>A form for the input of a capability, made from its JSON Schema.</summary>
internal sealed class SchemaForm
{
    private readonly bool _isObject;

    public SchemaForm(string schema)
    {
        var root = schema == "" ? [] : JsonNode.Parse(schema) as JsonObject ?? [];
        _isObject = TypeOf(root) == "object" && root["properties"] is JsonObject { Count: > 0 };
        var required = (root["required"] as JsonArray)?.Select(name => $"{name}").ToHashSet() ?? [];
        Fields = _isObject
            ? [.. ((JsonObject)root["properties"]!).Select(property => ToField(property.Key, property.Value as JsonObject ?? [], required.Contains(property.Key)))]
            : TypeOf(root) == "null" ? [] : [ToField("", root, isRequired: schema != "")];
    }

    public IReadOnlyList<SchemaField> Fields { get; }

    /// <summary>Returns the input as JSON. Optional fields that are empty or unchanged are left out, so that the agent's defaults apply.</summary>
    /// <exception cref="AgentNetException">A field has no valid value.</exception>
    public JsonNode? ToJson() => _isObject ? ToJson(field => field.IsRequired || (field.Text != "" && field.Text != field.Default))
        : Fields.Count == 0 ? null : ToJson(Fields[0]);

    /// <summary>Returns an object with some of the fields.</summary>
    public JsonObject ToJson(Func<SchemaField, bool> isChosen) => new(Fields.Where(isChosen).Select(field => KeyValuePair.Create(field.Name, ToJson(field))));

    private static JsonNode? ToJson(SchemaField field)
    {
        try
        {
            return field.Kind switch
            {
                SchemaFieldKind.Flag => field.IsOn,
                SchemaFieldKind.Text or SchemaFieldKind.Choice => field.Text,
                _ => field.Text == "" ? null : JsonNode.Parse(field.Text),
            };
        }
        catch (JsonException wrong)
        {
            throw new AgentNetException("invalid-json", $"{(field.Name == "" ? "The input" : field.Name)} is not valid: {wrong.Message}");
        }
    }

    private static SchemaField ToField(string name, JsonObject schema, bool isRequired)
    {
        var choices = (schema["enum"] as JsonArray)?.Where(choice => choice is not null).Select(choice => $"{choice}").ToList() ?? [];
        var kind = choices.Count > 0 ? SchemaFieldKind.Choice : TypeOf(schema) switch
        {
            "string" => SchemaFieldKind.Text,
            "boolean" => SchemaFieldKind.Flag,
            "integer" or "number" => SchemaFieldKind.Number,
            _ => SchemaFieldKind.Json,
        };
        var usual = schema["default"] is { } value ? $"{value}" : isRequired && choices.Count > 0 ? choices[0] : "";
        return new SchemaField(name, kind, $"{schema["description"]}", isRequired, choices, usual);
    }

    /// <summary>Returns the type of a schema. Of several types, null and string are used only if there is no other.</summary>
    private static string TypeOf(JsonObject schema) => schema["type"] switch
    {
        JsonArray several => several.Select(type => $"{type}").OrderBy(type => type is "null" or "string").FirstOrDefault() ?? "",
        { } one => $"{one}",
        _ => "",
    };
}
