using AgentNet.People;
using AgentNet.Tasks.People;

namespace AgentNet.Gateway.Protocols.Chats;

/// <summary>Reads fields of JSON from a client. A field that is missing or has another type counts as absent.</summary>
internal static class JsonFields
{
    /// <summary>The names that clients have for the edited arguments of an approval.</summary>
    public static readonly string[] EditFields = ["editedArgs", "edited_args", "arguments", "args"];

    public static JsonElement Field(this JsonElement json, string name) =>
        json.ValueKind == JsonValueKind.Object && json.TryGetProperty(name, out var value) ? value : default;

    public static string? Text(this JsonElement json, string name) => json.Field(name).AsText();

    public static bool? Flag(this JsonElement json, string name) => json.Field(name).AsFlag();

    public static List<JsonElement> Items(this JsonElement json, string name) =>
        json.Field(name) is { ValueKind: JsonValueKind.Array } list ? [.. list.EnumerateArray()] : [];

    /// <summary>Returns the text of a message, whose field is either a string or a list of parts.</summary>
    public static string AllText(this JsonElement message, string name = "content") =>
        message.Text(name) ?? string.Concat(message.Items(name).Where(part => part.Text("type") == "text").Select(part => part.Text("text")));

    /// <summary>Returns the answer to a question: the text in "answer", or the JSON in "value".</summary>
    public static string? AsAnswer(this JsonElement json) => json.Text("answer")
        ?? (json.Field("value") is var value && value.IsGiven() ? AnswerForm.TextOf(value) : null);

    public static JsonElement AsEdits(this JsonElement json) => EditFields.Select(name => json.Field(name)).FirstOrDefault(IsGiven);

    public static bool IsGiven(this JsonElement json) => json.ValueKind is not (JsonValueKind.Undefined or JsonValueKind.Null);

    public static bool? AsFlag(this JsonElement json) => json.ValueKind is JsonValueKind.True or JsonValueKind.False ? json.GetBoolean() : null;

    public static string? AsText(this JsonElement json)
    {
        try
        {
            return json.ValueKind == JsonValueKind.String ? json.GetString() : null;
        }
        catch (InvalidOperationException broken)
        {
            throw NotUnicode(broken);
        }
    }

    public static AgentNetException NotUnicode(Exception cause) =>
        new("invalid-json", "A text is not valid Unicode. It may have been cut in the middle of a character.", cause);
}
