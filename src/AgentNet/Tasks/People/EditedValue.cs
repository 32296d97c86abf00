using AgentNet.Agents;

namespace AgentNet.Tasks.People;

/// <summary>Makes an edited record say all that its tool will get, by the schema with which the question was asked.</summary>
internal sealed class EditedValue(JsonElement schemaOfEdits)
{
    private readonly JsonNode _root = JsonNode.Parse(schemaOfEdits.GetRawText())!;

    /// <summary>Adds the defaults of omitted fields at any depth, since an update may change them before the tool runs.</summary>
    /// <exception cref="AgentNetException">The value has a field that the tool would ignore.</exception>
    public JsonElement Complete(string name, JsonElement value)
    {
        if (value.ValueKind is not (JsonValueKind.Object or JsonValueKind.Array)) return value;

        var completed = JsonNode.Parse(value.GetRawText());
        Complete(completed, _root["properties"]?[name], name);
        return JsonElement.Parse(completed!.ToJsonString(AgentJson.Options));
    }

    private void Complete(JsonNode? value, JsonNode? declared, string path)
    {
        if (Resolve(declared) is not JsonObject schema) return;

        foreach (var item in value as JsonArray ?? []) Complete(item, schema["items"], path);
        if (value is not JsonObject fields || schema["properties"] is not JsonObject properties || schema.ContainsKey("anyOf")) return;

        // Records are read without regard to case.
        var missing = properties.ToList();
        foreach (var (name, field) in fields)
        {
            var known = properties.FirstOrDefault(property => property.Key.Equals(name, StringComparison.OrdinalIgnoreCase));
            if (known.Key is null && !schema.ContainsKey("additionalProperties"))
            {
                var names = string.Join(", ", properties.Select(property => property.Key));
                throw new AgentNetException("edit-not-allowed", $"'{path}' has no field '{name}'. The question stays open, and its fields are: {names}.");
            }

            missing.Remove(known);
            Complete(field, known.Value, $"{path}.{name}");
        }

        foreach (var (name, property) in missing)
            if (property is JsonObject described && described.TryGetPropertyValue("default", out var usual)) fields[name] = usual?.DeepClone();
    }

    private JsonNode? Resolve(JsonNode? schema) => $"{(schema as JsonObject)?["$ref"]}" is ['#', ..] pointer
        ? pointer.Split('/').Skip(1).Aggregate((JsonNode?)_root, (part, name) => (part as JsonObject)?[name])
        : schema;
}
