namespace AgentNet.Gateway.Protocols.Chats;

/// <summary>The answer to a question, as a client has sent it.</summary>
/// <param name="Reason">Only for an approval.</param>
internal sealed record GivenAnswer(string? Question, string Text, string? Reason = null)
{
    /// <summary>The arguments that the person has changed.</summary>
    public JsonElement Edits { get; init; }

    /// <summary>Instead of these: see <see cref="EchoedArguments"/>.</summary>
    public JsonElement Echo { get; init; }

    /// <summary>The JSON in which the answer has arrived.</summary>
    public JsonElement Body { get; init; }

    /// <summary>Refuses a yes with an edit in a field that nothing reads, since the call would run unchanged.</summary>
    public void CheckPlaceOfEdits(IEnumerable<string> arguments)
    {
        if (Body.ValueKind != JsonValueKind.Object || !Text.Trim().Equals(AgentNet.People.Question.Yes, StringComparison.OrdinalIgnoreCase)) return;

        var names = arguments.ToHashSet(StringComparer.OrdinalIgnoreCase);
        var edits = JsonFields.EditFields.FirstOrDefault(name => Body.Field(name).IsGiven());
        foreach (var other in Body.EnumerateObject().Where(other => other.Name is not ("answer" or "approved" or "reason") && other.Name != edits))
        {
            if (!names.Contains(other.Name) && !NamesIn(other.Value).Any(names.Contains)) continue;

            throw new AgentNetException(
                "invalid-answer",
                $$"""'{{other.Name}}' would not change the call. Send an edit as "arguments": { "amount": 50 }. The question stays open.""");
        }

        static IEnumerable<string> NamesIn(JsonElement json) => json.ValueKind == JsonValueKind.Object ? json.EnumerateObject().Select(one => one.Name) : [];
    }
}
