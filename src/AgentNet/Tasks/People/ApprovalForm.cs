using System.Runtime.InteropServices;
using System.Text.RegularExpressions;
using AgentNet.Agents;
using AgentNet.People;

namespace AgentNet.Tasks.People;

/// <summary>Reads and checks the answers to approvals. Every way of answering ends here as a text, so none can lose an edit.</summary>
internal static partial class ApprovalForm
{
    public const int MaxAnswerLength = 1 << 20;

    private const int MaxReasonLength = 2000;

    // "No problem" is not a denial.
    [GeneratedRegex(@"^no(?:[ \t]*[,.:;!\r\n]|\s+[-–—]\s)\s*(.+)$", RegexOptions.IgnoreCase | RegexOptions.Singleline | RegexOptions.NonBacktracking)]
    private static partial Regex Denial { get; }

    // "Yes, but only 50" is not an approval of 500.
    [GeneratedRegex(@"^yes[,.!]?\s+(\{.*|\w+[ \t]*[:=].*)$", RegexOptions.IgnoreCase | RegexOptions.Singleline | RegexOptions.NonBacktracking)]
    private static partial Regex Edited { get; }

    /// <summary>Whether a text is a denial with a reason, or an approval with edits.</summary>
    public static bool Accepts(string text) => Denial.IsMatch(text.Trim()) || Edited.IsMatch(text.Trim());

    /// <summary>Returns an answer with what a request has beside it, as the text that <see cref="Read"/> takes.</summary>
    public static string TextOf(string answer, JsonElement? arguments, string? reason)
    {
        if (arguments is null or { ValueKind: JsonValueKind.Null or JsonValueKind.Undefined } && string.IsNullOrWhiteSpace(reason)) return answer;
        if (answer.ToLowerInvariant() is not ((Question.Yes or Question.No or "true" or "false") and var word))
            throw new AgentNetException("invalid-request", "Arguments and a reason belong to an approval. Answer with yes or no, or leave them out.");

        // Both are checked before they are copied.
        if (reason?.Length > MaxReasonLength) throw Invalid($"its reason has more than {MaxReasonLength} characters");
        if (arguments is { ValueKind: not JsonValueKind.Undefined } all && JsonMarshal.GetRawUtf8Value(all).Length > MaxAnswerLength) throw TooLarge();

        // The raw text passes a broken string on, which the check then names.
        var edits = arguments is { ValueKind: not JsonValueKind.Undefined } given ? given.GetRawText() : "null";
        var approved = word is Question.Yes or "true" ? "true" : "false";
        return $$"""{"approved":{{approved}},"arguments":{{edits}},"reason":{{JsonSerializer.Serialize(reason, AgentJson.Options)}}}""";
    }

    /// <summary>Converts the texts that a person has typed for arguments. Returns null if there are none.</summary>
    public static JsonElement? Join(ApprovalEdit? edit, IEnumerable<(string Name, string Text)> texts)
    {
        var arguments = new JsonObject();
        var fields = edit?.Fields ?? [];
        foreach (var (name, text) in texts)
        {
            var known = fields.FirstOrDefault(field => field.Name.Equals(name, StringComparison.OrdinalIgnoreCase));
            if (!arguments.TryAdd(known?.Name ?? name, known is null ? text : known.Read(text))) throw Invalid($"'{name}' is given twice");
        }

        return arguments.Count == 0 ? null : JsonSerializer.SerializeToElement(arguments, AgentJson.Options);
    }

    /// <summary>Returns yes or no with its reason and the arguments that really change. Any other text is returned as it is.</summary>
    /// <param name="text">The JSON of an <see cref="ApprovalAnswer"/>, "no, " and a reason, or "yes" and a line "name: value" for each edit.</param>
    /// <exception cref="AgentNetException">The edit is not allowed, or does not fit.</exception>
    public static Answer Read(string text, ApprovalEdit? edit)
    {
        if (text.Length > MaxAnswerLength) throw TooLarge();

        try
        {
            if (Parse(text.Trim(), edit) is not { } given) return new Answer(text);
            if (given.Reason?.Length > MaxReasonLength) throw Invalid($"its reason has more than {MaxReasonLength} characters");

            return new Answer(given.Approved ? Question.Yes : Question.No)
            {
                Arguments = given is { Approved: true, Arguments: JsonElement arguments } ? Check(arguments, edit) : null,
                Reason = string.IsNullOrWhiteSpace(given.Reason) ? null : given.Reason.Trim(),
            };
        }
        catch (Exception wrong) when (wrong is JsonException or InvalidOperationException)
        {
            throw Invalid("""an approval takes yes or no in valid Unicode, with an optional "reason", and an edit as "arguments": { "amount": 50 }""");
        }
    }

    public static AgentNetException TooLarge() => new("payload-too-large", "The answer has more than 1 MiB. The question stays open: send a shorter one.");

    private static ApprovalAnswer? Parse(string text, ApprovalEdit? edit)
    {
        if (text.StartsWith('{')) return ReadJson(text).Deserialize<ApprovalAnswer>(AgentJson.Options);
        if (Denial.Match(text) is { Success: true } denial) return new ApprovalAnswer(false) { Reason = denial.Groups[1].Value };
        if (Edited.Match(text) is not { Success: true, Groups: [_, { Value: var edits }] }) return null;

        var lines = edits.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            .Select(line => line.Split([':', '='], 2, StringSplitOptions.TrimEntries))
            .Select(line => line is [var name, var value] ? (name, value) : throw Invalid("one of its lines names no argument"));
        return new ApprovalAnswer(true) { Arguments = edits.StartsWith('{') ? ReadJson(edits) : Join(edit, lines) };
    }

    private static JsonElement ReadJson(string text) => JsonElement.Parse(text, new JsonDocumentOptions { AllowDuplicateProperties = false });

    private static JsonElement? Check(JsonElement arguments, ApprovalEdit? edit)
    {
        if (arguments.ValueKind != JsonValueKind.Object) throw Invalid("its arguments are not a JSON object");

        var changed = arguments.EnumerateObject().Where(IsChanged).ToDictionary(argument => argument.Name, argument => argument.Value);
        if (changed.Count == 0) return null;
        if (edit is null)
            throw new AgentNetException("edit-not-allowed", "This call cannot be changed. The question stays open: approve it as it is, or deny it.");
        if (changed.Keys.FirstOrDefault(name => !edit.Allows(name)) is { } other)
        {
            var allowed = string.Join(", ", edit.Fields.Select(field => field.Name));
            throw new AgentNetException("edit-not-allowed", $"'{other}' cannot be changed. The question stays open, and you can change: {allowed}.");
        }

        var values = new EditedValue(edit.Schema);
        var complete = changed.ToDictionary(argument => argument.Key, argument => values.Complete(argument.Key, argument.Value));
        return JsonElement.Parse(AnswerForm.Of(edit.Schema)!.Read(JsonSerializer.Serialize(complete, AgentJson.Options)));

        bool IsChanged(JsonProperty argument) => edit is null || (edit.Arguments.TryGetProperty(argument.Name, out var proposed)
            ? !JsonElement.DeepEquals(proposed, argument.Value)
            : argument.Value.ValueKind != JsonValueKind.Null || edit.Allows(argument.Name));
    }

    private static AgentNetException Invalid(string problem) => new("invalid-answer", $"The answer does not fit: {problem}. The question stays open.");
}
