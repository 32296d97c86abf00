using AgentNet.Tasks.People;

namespace AgentNet.People;

/// <summary>The arguments of a call that a user may change when they approve it.</summary>
/// <param name="Arguments">An object with the values that the model has chosen. Editable records also have their defaults.</param>
/// <param name="Schema">The JSON Schema of an object with these arguments, all of which are optional.</param>
public sealed record ApprovalEdit(JsonElement Arguments, JsonElement Schema)
{
    internal IReadOnlyList<AnswerField> Fields => AnswerForm.Of(Schema)!.Fields;

    /// <summary>Says in a sentence how to edit, where there is only text.</summary>
    internal string Instruction => $"To change {string.Join(" or ", Fields.Select(one => one.Name))}, write a line \"{Fields[0].Name}: VALUE\" below your yes.";

    /// <summary>Returns a copy of arguments with the edits of an answer. The originals are a part of the conversation.</summary>
    internal static Dictionary<string, object?> Apply(JsonElement edits, IEnumerable<KeyValuePair<string, object?>>? arguments)
    {
        var edited = new Dictionary<string, object?>(arguments ?? []);
        foreach (var edit in edits.EnumerateObject()) edited[edit.Name] = edit.Value;
        return edited;
    }

    internal bool Allows(string name) => Schema.GetProperty("properties").TryGetProperty(name, out _);
}
