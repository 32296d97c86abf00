using System.Globalization;
using AgentNet.Agents;
using Microsoft.Extensions.Configuration.Json;

namespace AgentNet.Common.Settings;

/// <summary>
/// Reads the Input of schedules and triggers, and the ExtraFields of models. The configuration of .NET has only texts: it turns false into "False", and
/// cannot tell "10115" from 10115. So values of a JSON file are read from the file itself, and the schema of the capability decides about all others.
/// </summary>
internal static class SettingsInput
{
    private static readonly JsonDocumentOptions AsInSettings = new() { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true };

    /// <summary>Returns a field as the options hold it: as JSON, or as plain text if that is no JSON.</summary>
    public static string ReadField(IConfiguration configuration, IConfigurationSection field)
    {
        if (!TryFindWritten(configuration, field, out var value))
        {
            if (!field.GetChildren().Any()) return field.Value ?? "null";

            value = Combine(configuration, field);
        }

        // A list or an object may be written as a text with JSON, which earlier releases required.
        return value?.GetValueKind() == JsonValueKind.String && $"{value}" is var text && (IsPlainText(text) || text.TrimStart() is ['{' or '[' or '"', ..])
            ? text
            : value?.ToJsonString(AgentJson.Options) ?? "null";
    }

    public static JsonObject ToJson(Dictionary<string, string> fields) => new(fields.Select(field => KeyValuePair.Create(field.Key, ReadValue(field.Value))));

    /// <summary>Does the same as <see cref="ToJson"/>, but zip=10115 becomes a text if the capability takes one, and "false" a boolean.</summary>
    /// <param name="findSchemaAsync">Returns the JSON Schema of the input, or an empty text. Only called if a field can be read in two ways.</param>
    public static async Task<JsonObject> FitAsync(Dictionary<string, string> fields, Func<Task<string>> findSchemaAsync)
    {
        var input = ToJson(fields);
        var unclear = fields.Where(field => input[field.Key] is not null && !IsPlainText(field.Value)).ToList();
        if (unclear.Count == 0 || (AgentJson.TryParse(await findSchemaAsync()) as JsonObject)?["properties"] is not JsonObject properties) return input;

        foreach (var (name, text) in unclear)
        {
            var other = input[name]!.GetValueKind() == JsonValueKind.String ? ReadValue($"{input[name]}") : text;
            if (other is not null && !Allows(properties[name], input[name]!) && Allows(properties[name], other)) input[name] = other;
        }

        return input;
    }

    private static JsonNode? ReadValue(string text) => text switch
    {
        "null" => null,
        "True" => true,
        "False" => false,
        _ => AgentJson.TryParse(text) ?? text,
    };

    private static bool IsPlainText(string text) => ReadValue(text) is { } value && value.GetValueKind() == JsonValueKind.String && $"{value}" == text;

    private static bool Allows(JsonNode? schema, JsonNode value)
    {
        var type = (schema as JsonObject)?["type"];
        var types = type is JsonArray several ? several.Select(one => $"{one}").ToList() : [$"{type}"];
        return value.GetValueKind() switch
        {
            JsonValueKind.True or JsonValueKind.False => types.Contains("boolean"),
            JsonValueKind.Number => types.Contains("number") || types.Contains("integer"),
            var kind => types.Contains($"{kind}", StringComparer.OrdinalIgnoreCase),
        };
    }

    /// <summary>Builds an object or a list from settings such as Input:address:zip and Input:tags:0.</summary>
    private static JsonNode Combine(IConfiguration configuration, IConfigurationSection section)
    {
        var children = section.GetChildren().ToList();
        return children.Index().All(child => child.Item.Key == child.Index.ToString(CultureInfo.InvariantCulture))
            ? new JsonArray([.. children.Select(Read)])
            : new JsonObject(children.Select(child => KeyValuePair.Create(child.Key, Read(child))));

        JsonNode? Read(IConfigurationSection child) => TryFindWritten(configuration, child, out var written) ? written
            : child.GetChildren().Any() ? Combine(configuration, child)
            : ReadValue(child.Value ?? "null");
    }

    /// <summary>Finds a value in the JSON file that sets it. Returns false if another source sets it, or a part of it.</summary>
    private static bool TryFindWritten(IConfiguration configuration, IConfigurationSection section, out JsonNode? value)
    {
        value = null;
        var sources = (configuration as IConfigurationRoot)?.Providers
            .Where(one => one.TryGet(section.Path, out _) || one.GetChildKeys([], section.Path).Any()).ToList();
        if (sources is not [.., JsonConfigurationProvider { Source: { Path: { } name, FileProvider: { } files } }]) return false;
        if (sources.Count > 1 && section.GetChildren().Any()) return false;
        if (files.GetFileInfo(name) is not { Exists: true } file) return false;

        using var reader = new StreamReader(file.CreateReadStream());
        using var document = JsonDocument.Parse(reader.ReadToEnd(), AsInSettings);
        if (Find(document.RootElement, section.Path) is not { } found) return false;

        value = JsonNode.Parse(found.GetRawText(), documentOptions: AsInSettings);
        return true;
    }

    /// <summary>Finds a path as the configuration does: in any case, and also with names such as "AgentNet:Schedules".</summary>
    private static JsonElement? Find(JsonElement parent, string path)
    {
        IEnumerable<(string Name, JsonElement Value)> children = parent.ValueKind switch
        {
            JsonValueKind.Object => parent.EnumerateObject().Select(member => (member.Name, member.Value)),
            JsonValueKind.Array => parent.EnumerateArray().Select((item, index) => ($"{index}", item)),
            _ => [],
        };
        return children
            .Select(child => path.Equals(child.Name, StringComparison.OrdinalIgnoreCase) ? child.Value
                : path.StartsWith($"{child.Name}:", StringComparison.OrdinalIgnoreCase) ? Find(child.Value, path[(child.Name.Length + 1)..])
                : null)
            .FirstOrDefault(found => found is not null);
    }
}
