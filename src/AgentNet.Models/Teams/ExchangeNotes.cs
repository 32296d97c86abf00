using System.Text;
using System.Text.Json;
using AgentNet.AI.Exchanges.Files;
using AgentNet.AI.Inspection;
using AgentNet.AI.Requests;
using AgentNet.Tasks;
using AgentNet.Tasks.Inputs;
using Microsoft.Extensions.AI;

namespace AgentNet.Models.Teams;

/// <summary>Tells a team about exchanges that its session lacks. These are texts, since orchestrations drop or reorder calls that they have not made.</summary>
internal static class ExchangeNotes
{
    private const int MaxResultLength = 2000;

    /// <summary>Returns a note about the exchanges that wait, unless there are none or the session has this note already.</summary>
    public static string? OfWaiting(IReadOnlyList<ChatMessage> paused, JsonElement? session)
    {
        if (paused.Count == 0) return null;

        var note = $"[Earlier requests are still open, and continue by themselves. Do not repeat them.\n{Describe(paused, withRequests: true)}]";
        return session?.GetRawText().Contains(ToMessage(note).MessageId!, StringComparison.Ordinal) == true ? null : note;
    }

    public static ChatMessage OfLate(IReadOnlyList<ChatMessage> exchange) =>
        ToMessage($"[This earlier request has ended meanwhile. Do not repeat it.\n{Describe(exchange, withRequests: false)}]");

    /// <summary>Returns an answer as the messages of its members. A member reads any text without its name as the user's.</summary>
    public static IEnumerable<ChatMessage> SplitByAuthor(string answer, List<ChatMessage> exchange)
    {
        var parts = exchange.FindAll(message => message is { Text: not "" } && message.Role == ChatRole.Assistant && answer.Contains(message.Text));
        if (parts.FindLast(part => part.Text == answer) is { } whole) parts = [whole];
        return answer != "" && WithoutSpace(parts.Select(part => part.Text)) == WithoutSpace([answer])
            ? parts.Select(part => new ChatMessage(ChatRole.Assistant, part.Text) { AuthorName = part.AuthorName })
            : [new ChatMessage(ChatRole.Assistant, answer == "" ? "[Done.]" : answer)];

        static string WithoutSpace(IEnumerable<string> texts) => string.Concat(texts.SelectMany(text => text).Where(letter => !char.IsWhiteSpace(letter)));
    }

    /// <summary>Describes the calls of an answer that an earlier version of the agent has begun. Null if there are none.</summary>
    public static string? OfBegun(IEnumerable<(FunctionCallContent Call, object? Result, bool IsEdited)> calls)
    {
        var messages = calls.Select(made => new ChatMessage(ChatRole.Assistant, [made.Call, ResultOf(made.Call, made.Result, made.IsEdited)]));
        var done = Describe(messages, withRequests: false);
        return done == "" ? null : $"[The work on the next request has begun already, with these calls. Go on from there, and do not repeat them.\n{done}]";
    }

    public static ChatMessage ToMessage(string note) => new(ChatRole.Assistant, note) { MessageId = $"note-{TaskIds.Hash(Encoding.UTF8.GetBytes(note))}" };

    private static string Describe(IEnumerable<ChatMessage> messages, bool withRequests) => string.Concat(
        from message in messages
        from content in message.Contents
        select content switch
        {
            TextContent text when withRequests && message.Role == ChatRole.User => $"Request: {Quote(text.Text)}\n",
            FunctionCallContent call => $"Call: {call.Name} {Quote(call.Arguments)}\n",
            FunctionResultContent result => $"Result: {Quote(Shorten(TextOf(result.Result)))}\n",
            _ => "",
        });

    /// <summary>The model would otherwise take an edited call for a mistake, and make the original one.</summary>
    private static FunctionResultContent ResultOf(FunctionCallContent call, object? result, bool isEdited) =>
        new(call.CallId, isEdited ? $"[A person has changed arguments of this call before approving it.] {TextOf(result)}" : result);

    private static string TextOf(object? result) => ToolResult.PartsOf(result) is { } parts ? ToolResult.TextOf(parts) : $"{result}";

    private static string Shorten(string text) => text.Length > MaxResultLength ? $"{text[..MaxResultLength]}..." : text;

    // As JSON, a value cannot pass for further lines of the note.
    private static string Quote(object? value) => JsonSerializer.Serialize(value, ChatInput.Json);
}
