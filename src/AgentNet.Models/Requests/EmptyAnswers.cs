using System.Text.Json;
using AgentNet.AI.Inspection;
using Microsoft.Extensions.AI;

namespace AgentNet.Models.Requests;

/// <summary>An empty answer is usually an accident that a retry corrects. Sometimes the model has nothing to add, and a retry would give the same.</summary>
internal static class EmptyAnswers
{
    public static bool Is(ChatResponse answer) =>
        ContentsOf(answer).All(content => content is TextContent { Text: "" } or TextReasoningContent or UsageContent or ErrorContent || IsBlank(content));

    /// <summary>Whether an answer may be empty: it follows the results of tools or a pause, or a stop sequence has ended it.</summary>
    /// <param name="messages">Those of its request.</param>
    /// <param name="ending">The client's own object for the event that has ended it.</param>
    public static bool IsEnding(ChatResponse answer, IReadOnlyList<ChatMessage> messages, ChatOptions? options, object? ending = null)
    {
        if (answer.FinishReason != ChatFinishReason.Stop || options?.ResponseFormat is ChatResponseFormatJson) return false;
        if (!Is(answer) || ContentsOf(answer).Any(content => content is ErrorContent)) return false;

        return (messages is [.., var last] && (last.Role == ChatRole.Tool || last.Role == ChatRole.Assistant))
            || options?.StopSequences is { Count: > 0 } || NamesStopSequence(ending);
    }

    /// <summary>A team gives one member's answer to the others as a user's message. Gemini and Kimi refuse one that is empty.</summary>
    public static IReadOnlyList<ChatMessage> RemoveForwarded(IReadOnlyList<ChatMessage> messages)
    {
        return messages.Any(IsForwarded) ? [.. messages.Where(message => !IsForwarded(message))] : messages;

        static bool IsForwarded(ChatMessage message) => message.Role == ChatRole.User && message.AuthorName is not null
            && message.Contents.All(content => content is TextContent { Text: "" } or TextReasoningContent || IsBlank(content));
    }

    // Google's client turns an empty text into such a content.
    private static bool IsBlank(AIContent content) => content.GetType() == typeof(AIContent) && content.Annotations is not { Count: > 0 };

    /// <summary>Anthropic says so itself, also if the sequence was set in a way that the options do not show.</summary>
    private static bool NamesStopSequence(object? ending) =>
        ending?.GetType().GetProperty("Json")?.GetValue(ending) is JsonElement json && json.Find("delta")?.TextOf("stop_reason") == "stop_sequence";

    private static IEnumerable<AIContent> ContentsOf(ChatResponse answer) => answer.Messages.SelectMany(message => message.Contents);
}
