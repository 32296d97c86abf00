using AgentNet.Common.Schemas;
using AgentNet.People;

namespace AgentNet.Tasks.People;

/// <summary>A field of an <see cref="AnswerForm"/>.</summary>
/// <param name="Name">Empty if the whole answer is one value.</param>
/// <param name="Type">Its type in JSON Schema, such as "number"; empty if any value fits.</param>
/// <param name="Format">The format of a text, such as "date"; empty if it has none.</param>
internal sealed record AnswerField(string Name, string Type, string Format, bool IsRequired, string Description, IReadOnlyList<string> Choices)
{
    /// <summary>What a person can write, such as "a number".</summary>
    public string Takes => Choices.Count > 0 ? string.Join(" or ", Choices) : Type switch
    {
        "boolean" => "yes or no",
        "integer" => "a whole number",
        "number" => "a number",
        "string" => Format switch
        {
            "date" => "a date such as 2030-01-31",
            "date-time" or TypeFormats.DateTime => "a time such as 2030-01-31T17:00:00Z",
            _ => "a text",
        },
        "array" => "a list in JSON",
        _ => "JSON",
    };

    public static AnswerField Of(string name, JsonNode? schema, bool isRequired)
    {
        var known = schema as JsonObject ?? [];
        List<string> choices = [.. (known["enum"] as JsonArray ?? []).OfType<JsonNode>().Select(choice => $"{choice}")];
        IEnumerable<JsonNode?> types = known["type"] as JsonArray ?? [known["type"]?.DeepClone()];

        // A number that may also be written as a text is still a number.
        var type = types.Select(one => $"{one}").Where(one => one != "null").OrderBy(one => one == "string").FirstOrDefault() ?? "";
        return new AnswerField(name, type, $"{known["format"]}", isRequired, $"{known["description"]}", choices);
    }

    /// <summary>Converts what a person has typed. A text that does not fit stays a text, so that the schema names the field.</summary>
    public JsonNode? Read(string text)
    {
        var word = text.Trim();
        if (Choices.Count > 0) return Choices.FirstOrDefault(choice => choice.Equals(word, StringComparison.OrdinalIgnoreCase)) ?? text;

        return (Type, word.ToLowerInvariant()) switch
        {
            ("string", _) => text,
            ("boolean", Question.Yes or "true") => true,
            ("boolean", Question.No or "false") => false,
            _ => AnswerForm.TryParse(word, out var json) ? json : text,
        };
    }
}
