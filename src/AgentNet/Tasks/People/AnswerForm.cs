using System.Text;
using AgentNet.Agents;
using AgentNet.Common;
using AgentNet.People;

namespace AgentNet.Tasks.People;

/// <summary>The fields of a typed answer. It turns what a person sends into JSON that fits the schema of the question.</summary>
internal sealed class AnswerForm
{
    /// <summary>The comment of a schema whose type has further rules, see <see cref="AnswerRules"/>.</summary>
    public const string NeedsCode = "The asking task validates the answer too.";

    /// <summary>Follows the JSON of an answer to such a schema. So a replay leaves alone the answers that an earlier release has accepted.</summary>
    public const string Unchecked = "\n";

    // A schema and the agent might read different ones of two equal names.
    private static readonly JsonDocumentOptions UniqueNames = new() { AllowDuplicateProperties = false };

    private readonly string _suffix;

    public AnswerForm(string schema)
    {
        Schema = schema;
        var root = JsonNode.Parse(schema) as JsonObject ?? [];
        _suffix = $"{root["$comment"]}" == NeedsCode ? Unchecked : "";
        var required = (root["required"] as JsonArray ?? []).Select(name => $"{name}").ToHashSet();
        Fields = root["properties"] is JsonObject { Count: > 0 } properties
            ? [.. properties.Select(property => AnswerField.Of(property.Key, property.Value, required.Contains(property.Key)))]
            : [AnswerField.Of("", root, isRequired: true)];
    }

    public string Schema { get; }

    public IReadOnlyList<AnswerField> Fields { get; }

    /// <summary>The field of an answer that is one value, such as a number; null for a record.</summary>
    public AnswerField? Single => Fields is [{ Name: "" } only] ? only : null;

    /// <summary>The answers from which a person chooses, for a bool or an enum.</summary>
    public IReadOnlyList<string>? Choices => Single switch
    {
        { Type: "boolean" } => [Question.Yes, Question.No],
        { Choices: [_, ..] choices } => choices,
        _ => null,
    };

    /// <summary>Says in a sentence how to answer, where there is only text.</summary>
    public string Instruction => Single is { } only
        ? $"Answer with {only.Takes}."
        : $"Answer with a line \"name: value\" for each field: {string.Join(", ", Fields.Select(Describe))}.";

    /// <summary>The field whose value alone is an answer.</summary>
    private AnswerField? Needed => (Fields.Count == 1 ? Fields : Fields.Where(one => one.IsRequired).ToList()) is [var needed] ? needed : null;

    /// <summary>Returns the form for the schema of a question, or null if the question takes a text.</summary>
    public static AnswerForm? Of(JsonElement? answerSchema) => answerSchema is { } schema ? new AnswerForm(schema.GetRawText()) : null;

    /// <summary>Returns a value as the text that <see cref="Read"/> takes.</summary>
    /// <exception cref="AgentNetException">It is a text that is not valid Unicode.</exception>
    public static string TextOf(JsonElement value)
    {
        try
        {
            return value.ValueKind == JsonValueKind.String ? value.GetString()! : value.GetRawText();
        }
        catch (InvalidOperationException broken)
        {
            throw new AgentNetException("invalid-json", "The answer is not valid Unicode. It may have been cut in the middle of a character.", broken);
        }
    }

    public static bool TryParse(string text, out JsonNode? json)
    {
        try
        {
            json = JsonNode.Parse(text, documentOptions: UniqueNames);
            return true;
        }
        catch (Exception wrong) when (wrong is JsonException or InvalidOperationException or ArgumentException)
        {
            json = null;
            return false;
        }
    }

    /// <summary>Whether a text names no field of a record whose needed field takes any text. In a chat, that may as well be a remark.</summary>
    public bool MayBeRemark(string text) =>
        Single is null && Needed is { Type: "string", Format: "", Choices: [] } && !text.TrimStart().StartsWith('{') && !NamesField(text);

    /// <summary>Returns the JSON of an answer.</summary>
    /// <param name="text">JSON, lines of "name: value", or the value of the only field that is needed.</param>
    /// <exception cref="AgentNetException">The answer does not fit.</exception>
    public string Read(string text)
    {
        var answer = Single is { } only ? only.Read(text) : ReadRecord(text.Trim());
        if (answer is null) throw Invalid("it is null");

        string json;
        try
        {
            json = answer.ToJsonString(AgentJson.Options);
        }
        catch (InvalidOperationException)
        {
            throw Invalid("a text in it is not valid Unicode");
        }

        var violation = new PayloadSchema(Schema, isTrusted: true).FindViolation(Encoding.UTF8.GetBytes(json)) ?? FindHugeNumber(answer);
        return violation is null ? json + _suffix : throw Invalid(violation);
    }

    /// <summary>Joins the texts of fields to a record. Optional fields that are empty are left out.</summary>
    /// <exception cref="AgentNetException">A field is given twice.</exception>
    public JsonObject Join(IEnumerable<(string Name, string Text)> texts)
    {
        var record = new JsonObject();
        foreach (var (name, text) in texts)
        {
            var known = Find(name);
            if (known is { IsRequired: false } && text == "") continue;
            if (!record.TryAdd(known?.Name ?? name, known is null ? text : known.Read(text))) throw Invalid($"'{name}' is given twice");
        }

        return record;
    }

    private static string Describe(AnswerField field) => $"{field.Name} ({field.Takes}{(field.IsRequired ? "" : ", optional")})";

    /// <summary>JSON Schema accepts a number that no decimal can hold.</summary>
    private static string? FindHugeNumber(JsonNode? value) => value switch
    {
        JsonObject record => record.Select(field => FindHugeNumber(field.Value)).FirstOrDefault(found => found is not null),
        JsonArray items => items.Select(FindHugeNumber).FirstOrDefault(found => found is not null),
        JsonValue number when number.GetValueKind() == JsonValueKind.Number && !number.TryGetValue(out decimal _) => $"{number.GetPath()} is too large",
        _ => null,
    };

    private JsonNode? ReadRecord(string text)
    {
        if (text.StartsWith('{')) return TryParse(text, out var json) ? json : throw Invalid("it begins with '{', but is not valid JSON, or has a field twice");

        if (NamesField(text))
            return Join(Split(text).Select(line => line is [var name, var value] ? (name, value) : throw Invalid("one of its lines names no field")));

        return Needed is { } needed && text is not ("" or "null")
            ? Join([(needed.Name, text)])
            : throw Invalid("it names none of the fields");
    }

    private static IEnumerable<string[]> Split(string text) => text.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
        .Select(line => line.Split([':', '='], 2, StringSplitOptions.TrimEntries));

    private bool NamesField(string text) => Split(text).Any(line => line is [var name, _] && Find(name) is not null);

    private AnswerField? Find(string name) => Fields.FirstOrDefault(field => field.Name.Equals(name, StringComparison.OrdinalIgnoreCase));

    private AgentNetException Invalid(string problem) => new(
        "invalid-answer", $"The answer does not fit: {NearestName.EndSentence(problem)} The question stays open, "
        + (Single is { } only ? $"and takes {only.Takes}." : $"and has the fields {string.Join(", ", Fields.Select(Describe))}."));
}
