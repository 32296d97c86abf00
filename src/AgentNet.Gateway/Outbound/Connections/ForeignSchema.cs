using System.Text.Json.Nodes;

namespace AgentNet.Gateway.Outbound.Connections;

/// <summary>
/// Converts the JSON Schema of another server's tool into one that every node can read. Schemas of earlier drafts are translated. Keywords that are
/// unknown or unreadable are dropped, since the server validates its input itself.
/// </summary>
internal static class ForeignSchema
{
    // Keywords that contain schemas: in an object by name, in an array, or directly.
    private static readonly string[] Named = ["$defs", "properties", "patternProperties", "dependentSchemas"];
    private static readonly string[] Listed = ["allOf", "anyOf", "oneOf", "prefixItems"];
    private static readonly string[] Single =
        ["items", "additionalProperties", "unevaluatedItems", "unevaluatedProperties", "contains", "propertyNames", "not", "if", "then", "else"];

    // These change how references are resolved, and here a reference is only a path within the schema.
    private static readonly string[] Dropped = ["$schema", "$id", "id", "$anchor", "$dynamicAnchor", "$dynamicRef", "$recursiveRef", "$recursiveAnchor", "$vocabulary"];

    public static string Fit(JsonElement schema)
    {
        var text = schema.GetRawText();
        if (!text.Contains("\"$ref\"", StringComparison.Ordinal) && IsReadable(text)) return text;

        var fitted = Translate(JsonNode.Parse(text));
        foreach (var one in ReferencesBelow(fitted).ToList())
            if (Resolve(fitted, $"{one["$ref"]}") is not { } target || LeadsTo(fitted, target, one, [])) one.Remove("$ref");
        return fitted.ToJsonString();
    }

    /// <summary>Whether a reference leads back to itself without going deeper into the data. Evaluating such a schema overflows the stack, which ends the process.</summary>
    public static bool IsEndless(string schema) => JsonNode.Parse(schema) is { } root
        && ReferencesBelow(root).Any(one => Resolve(root, $"{one["$ref"]}") is { } target && LeadsTo(root, target, one, []));

    private static JsonNode Translate(JsonNode? schema)
    {
        if (schema is not JsonObject given) return schema is JsonValue value && value.TryGetValue(out bool any) ? any : new JsonObject();

        var result = new JsonObject();
        foreach (var (keyword, content) in Modernize(given))
        {
            // Dropping a keyword below these would make the schema stricter, so they are kept whole or not at all.
            if (keyword is "not" or "if" && !IsReadable(new JsonObject { [keyword] = content?.DeepClone() })) continue;

            if (Named.Contains(keyword))
            {
                if (content is JsonObject schemas)
                    result[keyword] = new JsonObject(schemas.Where(one => keyword != "patternProperties" || IsReadable(new JsonObject { ["pattern"] = one.Key })).Select(one => KeyValuePair.Create(one.Key, (JsonNode?)Translate(one.Value))));
            }
            else if (Listed.Contains(keyword))
            {
                if (content is JsonArray { Count: > 0 } schemas) result[keyword] = new JsonArray([.. schemas.Select(Translate)]);
            }
            else if (Single.Contains(keyword))
            {
                result[keyword] = Translate(content);
            }
            else if (keyword == "$ref" || (!Dropped.Contains(keyword) && IsReadable(new JsonObject { [keyword] = content?.DeepClone() })))
            {
                result[keyword] = content?.DeepClone();
            }
        }

        return result;
    }

    /// <summary>Translates keywords of drafts 4 to 7 and of OpenAPI into those of draft 2020-12.</summary>
    private static JsonObject Modernize(JsonObject given)
    {
        var schema = given.DeepClone().AsObject();
        Rename("definitions", "$defs");
        if (schema["oneOf"] is { } choices && schema["anyOf"] is null && !IsReadable(new JsonObject { ["oneOf"] = choices.DeepClone() })) Rename("oneOf", "anyOf");
        if (schema["patternProperties"] is { } patterns && !IsReadable(new JsonObject { ["patternProperties"] = patterns.DeepClone() }))
        {
            schema.Remove("additionalProperties");
            schema.Remove("unevaluatedProperties");
        }

        if (schema["items"] is JsonArray)
        {
            Rename("items", "prefixItems");
            Rename("additionalItems", "items");
        }

        foreach (var (exclusive, limit) in new[] { ("exclusiveMinimum", "minimum"), ("exclusiveMaximum", "maximum") })
        {
            if (schema[exclusive]?.GetValueKind() is not (JsonValueKind.True or JsonValueKind.False)) continue;
            var isExclusive = schema[exclusive]!.GetValue<bool>();
            schema.Remove(exclusive);
            if (isExclusive) Rename(limit, exclusive);
        }

        if (schema["nullable"]?.GetValueKind() == JsonValueKind.True && schema["type"] is JsonValue type) schema["type"] = new JsonArray(type.DeepClone(), "null");
        if (schema["$ref"] is JsonValue reference) schema["$ref"] = $"{reference}".Replace("/definitions/", "/$defs/", StringComparison.Ordinal);
        return schema;

        void Rename(string old, string current)
        {
            if (schema[old] is not { } content) return;
            schema.Remove(old);
            if (schema[current] is JsonObject known && content is JsonObject more)
                foreach (var (name, one) in more) known.TryAdd(name, one?.DeepClone());
            else schema[current] = content;
        }
    }

    private static IEnumerable<JsonObject> ReferencesBelow(JsonNode? node)
    {
        if (node is JsonObject { } schema && schema["$ref"] is JsonValue) yield return schema;
        IEnumerable<JsonNode?> children = node switch { JsonObject parent => parent.Select(one => one.Value), JsonArray list => list, _ => [] };
        foreach (var reference in children.SelectMany(ReferencesBelow)) yield return reference;
    }

    private static bool LeadsTo(JsonNode root, JsonNode from, JsonObject wanted, HashSet<JsonNode> seen)
    {
        if (from == wanted) return true;
        if (from is not JsonObject schema || !seen.Add(schema)) return false;
        var next = new List<JsonNode?> { schema["not"], schema["if"], schema["then"], schema["else"], schema["$ref"] is JsonValue reference ? Resolve(root, $"{reference}") : null };
        foreach (var keyword in new[] { "allOf", "anyOf", "oneOf" }) next.AddRange(schema[keyword] as JsonArray ?? []);
        next.AddRange((schema["dependentSchemas"] as JsonObject ?? []).Select(one => one.Value));
        return next.Exists(one => one is not null && LeadsTo(root, one, wanted, seen));
    }

    private static JsonNode? Resolve(JsonNode root, string reference)
    {
        if (reference is "#" or "") return root;
        if (!reference.StartsWith("#/", StringComparison.Ordinal)) return null;

        var node = root;
        foreach (var part in reference[2..].Split('/').Select(part => Uri.UnescapeDataString(part).Replace("~1", "/").Replace("~0", "~")))
        {
            node = node switch
            {
                JsonObject parent => parent[part],
                JsonArray list when int.TryParse(part, out var index) && index >= 0 && index < list.Count => list[index],
                _ => null,
            };
            if (node is null) return null;
        }

        return node is JsonObject || node.GetValueKind() is JsonValueKind.True or JsonValueKind.False ? node : null;
    }

    private static bool IsReadable(JsonObject schema) => IsReadable(schema.ToJsonString());

    private static bool IsReadable(string schema)
    {
        try
        {
            _ = new PayloadSchema(schema);
            return true;
        }
        catch (Exception)
        {
            // An invalid keyword may throw any exception.
            return false;
        }
    }
}
