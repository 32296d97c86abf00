using System.Text.Json.Nodes;
using AgentNet.People;
using AgentNet.Tasks.Inputs;
using AgentNet.Tasks.People;
using Microsoft.Extensions.AI;

namespace AgentNet.Gateway.Protocols.Chats;

/// <summary>The clients of AG-UI and the AI SDK send all arguments of a call with its approval, whether the person has changed any or not.</summary>
internal static class EchoedArguments
{
    /// <summary>Returns the arguments that differ from those of the call, or null. One that the person has removed becomes null.</summary>
    /// <param name="call">Null if it is not known. All arguments count as edits then.</param>
    public static JsonElement? FindEdits(JsonElement sent, FunctionCallContent? call, ApprovalEdit? edit)
    {
        if (call is null || Parse(sent) is not { } arguments) return sent;

        // A form that follows the schema of the question has only the editable arguments.
        var isWhole = edit is null || arguments.Any(argument => !edit.Allows(argument.Key));
        foreach (var name in call.Arguments?.Keys ?? [])
            if (isWhole || edit!.Allows(name)) arguments.TryAdd(name, null);
        return ToEdits(RemoveUnchanged(arguments, call));
    }

    /// <summary>Returns the edits of a repeated request. Its closed question no longer names its call, so the most similar one counts.</summary>
    public static JsonElement? FindRepeatedEdits(JsonElement sent, IEnumerable<FunctionCallContent> calls) =>
        Parse(sent) is { } arguments && calls.Select(call => RemoveUnchanged(arguments.DeepClone().AsObject(), call)).MinBy(edits => edits.Count) is { } fewest
            ? ToEdits(fewest)
            : sent;

    private static JsonObject? Parse(JsonElement sent) => AnswerForm.TryParse(sent.GetRawText(), out var json) ? json as JsonObject : null;

    private static JsonObject RemoveUnchanged(JsonObject arguments, FunctionCallContent call)
    {
        foreach (var (name, value) in JsonSerializer.SerializeToNode(call.Arguments, ChatInput.Json) as JsonObject ?? [])
            if (arguments.TryGetPropertyValue(name, out var sent) && AreSame(value, sent)) arguments.Remove(name);
        return arguments;
    }

    private static JsonElement? ToEdits(JsonObject edits)
    {
        try
        {
            return edits.Count == 0 ? null : JsonSerializer.SerializeToElement(edits);
        }
        catch (Exception broken) when (broken is JsonException or InvalidOperationException)
        {
            throw JsonFields.NotUnicode(broken);
        }
    }

    /// <summary>JavaScript rounds a number with many digits, which is not an edit.</summary>
    private static bool AreSame(JsonNode? proposed, JsonNode? sent) => (proposed, sent) switch
    {
        (JsonObject one, JsonObject other) =>
            one.Count == other.Count && one.All(field => other.ContainsKey(field.Key) && AreSame(field.Value, other[field.Key])),
        (JsonArray one, JsonArray other) => one.Count == other.Count && one.Zip(other, AreSame).All(isSame => isSame),
        (JsonValue one, JsonValue other) when one.TryGetValue(out double exact) && other.TryGetValue(out double rounded) => exact == rounded,
        _ => JsonNode.DeepEquals(proposed, sent),
    };
}
