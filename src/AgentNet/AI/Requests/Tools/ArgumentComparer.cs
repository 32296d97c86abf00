using AgentNet.AI.Inspection;

namespace AgentNet.AI.Requests.Tools;

/// <summary>Compares approved arguments with those that an updated function would get. It names fields, and never their values.</summary>
/// <param name="root">The present schema of the function.</param>
internal sealed class ArgumentComparer(JsonElement root)
{
    public bool AllowsRemovedParameters { get; init; }

    public static bool IsRequired(JsonElement schema, string name) => schema.ItemsOf("required").Any(required => $"{required}" == name);

    /// <summary>Returns the name of a field as an object spells it, or null. Records are read without regard to case.</summary>
    public static string? FindName(JsonObject fields, string name) =>
        fields.ContainsKey(name) ? name : fields.Select(one => one.Key).FirstOrDefault(key => key.Equals(name, StringComparison.OrdinalIgnoreCase));

    /// <summary>Returns null if no approved value is lost or changed, and no required one is new.</summary>
    public string? FindDifference(JsonObject approved, JsonObject read) => CompareFields(approved, read, root, path: "");

    /// <summary>A number may have become a text, and nodes may write the same time for different zones.</summary>
    private static bool AreSame(JsonNode? approved, JsonNode? read) => JsonNode.DeepEquals(approved, read)
        || (approved is JsonValue one && read is JsonValue other && ($"{one}" == $"{other}" || (TimeOf(one) is { } time && time == TimeOf(other))));

    private static DateTimeOffset? TimeOf(JsonValue value) =>
        JsonSerializer.SerializeToElement(value) is { ValueKind: JsonValueKind.String } text && text.TryGetDateTimeOffset(out var time) ? time : null;

    private string? Compare(JsonNode? approved, JsonNode? read, JsonElement schema, string path)
    {
        schema = ArgumentReader.Resolve(schema, root);
        return (approved, read) switch
        {
            (JsonObject fields, JsonObject readFields) => CompareFields(fields, readFields, schema, $"{path}."),
            (JsonArray items, JsonArray readItems) when items.Count == readItems.Count => items
                .Select((item, index) => Compare(item, readItems[index], schema.Find("items") ?? default, $"{path}[{index}]"))
                .FirstOrDefault(difference => difference is not null),
            _ => AreSame(approved, read) ? null : $"'{path}' would not get the approved value",
        };
    }

    private string? CompareFields(JsonObject approved, JsonObject read, JsonElement schema, string path)
    {
        foreach (var (name, value) in approved)
        {
            var difference = FindName(read, name) is { } known
                ? Compare(value, read[known], schema.Find("properties")?.Find(known) ?? default, path + name)
                : value is null || (path == "" && AllowsRemovedParameters) ? null : $"the approved value of '{path}{name}' would be lost";
            if (difference is not null) return difference;
        }

        var added = read.Select(one => one.Key).FirstOrDefault(name => IsRequired(schema, name) && FindName(approved, name) is null);
        return added is null ? null : $"no value is approved for '{path}{added}'";
    }
}
