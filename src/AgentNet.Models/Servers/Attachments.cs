using System.Text.Json.Nodes;
using Microsoft.Extensions.AI;

namespace AgentNet.Models.Servers;

/// <summary>
/// Keeps what a server attaches to an answer and wants back: thinking, signatures, encrypted reasoning. It is a property of the message, so it is
/// stored, sealed and deleted with it, and earlier versions can read the message.
/// </summary>
internal static class Attachments
{
    /// <summary>The property of a message. In the JSON of chat completions, a field of this name passes the attachments through OpenAI's library.</summary>
    public const string Name = "agentnet_attachments";

    private const string StartProperty = "agentnet_reasoning_start";

    /// <param name="origin">The protocol and the model. Other models cannot verify the signatures, so they do not get them.</param>
    public static AdditionalPropertiesDictionary Create(string origin, JsonNode attached) =>
        new() { [Name] = new JsonObject { [origin] = attached }.ToJsonString() };

    // The value is a string at first, and a JsonElement once it has been stored.
    public static JsonNode? Find(ChatMessage message, string origin) =>
        message.AdditionalProperties?.GetValueOrDefault(Name) is { } stored ? JsonNode.Parse($"{stored}")?[origin] : null;

    /// <summary>Marks an answer whose server has refused the reasoning before it, so that later requests leave that out from the first try.</summary>
    public static AdditionalPropertiesDictionary MarkStart(AdditionalPropertiesDictionary? properties, string origin)
    {
        (properties ??= [])[StartProperty] = origin;
        return properties;
    }

    /// <summary>Returns the index of the first message whose reasoning the server has not refused.</summary>
    public static int FindStart(IReadOnlyList<ChatMessage> messages, string origin)
    {
        for (var index = messages.Count - 1; index > 0; index--)
            if (messages[index].AdditionalProperties?.GetValueOrDefault(StartProperty) is { } refusing && $"{refusing}" == origin) return index;
        return 0;
    }

    public static bool HasThinking(ChatMessage message) =>
        message.AdditionalProperties?.ContainsKey(Name) == true || message.Contents.Any(content => content is TextReasoningContent);

    /// <summary>Returns the message without its attachments and its thinking.</summary>
    public static ChatMessage Remove(ChatMessage message)
    {
        if (!HasThinking(message)) return message;

        var plain = message.Clone();
        plain.Contents = [.. message.Contents.Where(content => content is not TextReasoningContent)];
        plain.AdditionalProperties = message.AdditionalProperties?.Clone();
        plain.AdditionalProperties?.Remove(Name);
        return plain;
    }
}
