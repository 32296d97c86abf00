using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json.Nodes;
using AgentNet.AI.Exchanges;
using AgentNet.AI.Inspection;
using AgentNet.AI.Requests;
using Microsoft.Extensions.AI;
using OpenAI.Chat;
using ChatMessage = Microsoft.Extensions.AI.ChatMessage;

// OpenAI's library marks the access to unknown fields as experimental.
#pragma warning disable SCME0001, OPENAI001

namespace AgentNet.Models.Servers;

/// <summary>Sends requests to chat completions. OpenAI's library drops the <see cref="AttachedFields"/>, so this class carries them past it.</summary>
internal sealed class ChatCompletionsProtocol(IChatClient client, string model)
{
    private static readonly byte[] Path = Encoding.UTF8.GetBytes($"$.{Attachments.Name}");
    private static readonly byte[] CitationsPath = Encoding.UTF8.GetBytes($"$.{AnswerRepair.CitationsField}");

    public string Origin => $"chat-completions {model}";

    /// <summary>Whether a request uses something that the Responses API would silently drop.</summary>
    public bool IsRequiredBy(List<ChatMessage> messages, ChatOptions? options) =>
        options is { StopSequences.Count: > 0 } or { Seed: not null } or { FrequencyPenalty: not null } or { PresencePenalty: not null }
        || options?.RawRepresentationFactory?.Invoke(client) is ChatCompletionOptions and not PromptCache.ChatWithCache
        || messages.SelectMany(message => message.Contents).Any(content => content is DataContent data && data.HasTopLevelMediaType("audio"));

    public async Task<ChatResponse> SendAsync(List<ChatMessage> messages, ChatOptions? options, RequestStyle style, CancellationToken cancellationToken)
    {
        var response = await client.GetResponseAsync(Prepare(messages, style), Prepare(options, style), cancellationToken);
        if (response.RawRepresentation is ChatCompletion raw && raw.Patch.TryGetValue(Path, out string? attached))
            response.Messages[^1].AdditionalProperties = Keep(attached, options) ?? response.Messages[^1].AdditionalProperties;
        if (response.RawRepresentation is ChatCompletion whole && whole.Patch.TryGetValue(CitationsPath, out string? cited))
            response.Messages[^1].Contents.Add(ReadCitations(cited!));
        if (style.OmitsAttachments) response.Messages[^1].AdditionalProperties = Attachments.MarkStart(response.Messages[^1].AdditionalProperties, Origin);
        return response;
    }

    public async IAsyncEnumerable<ChatResponseUpdate> StreamAsync(
        List<ChatMessage> messages, ChatOptions? options, RequestStyle style, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        string? id = null;
        await foreach (var update in client.GetStreamingResponseAsync(Prepare(messages, style), Prepare(options, style), cancellationToken))
        {
            // Properties belong to a message only if the update has its id, and all parts of the answer must be one message.
            update.MessageId = id ??= update.MessageId is { Length: > 0 } known ? known : $"{Guid.NewGuid():n}";
            if (update.RawRepresentation is StreamingChatCompletionUpdate raw && raw.Patch.TryGetValue(Path, out string? attached))
                update.AdditionalProperties = Keep(attached, options);
            if (update.RawRepresentation is StreamingChatCompletionUpdate last && last.Patch.TryGetValue(CitationsPath, out string? cited))
                update.Contents.Add(ReadCitations(cited!));
            if (style.OmitsAttachments && update.FinishReason is not null)
                update.AdditionalProperties = Attachments.MarkStart(update.AdditionalProperties, Origin);
            yield return update;
        }
    }

    private static ChatOptions? Prepare(ChatOptions? options, RequestStyle style)
    {
        if (!style.DisablesReasoning || options is not { Tools.Count: > 0, Reasoning: null or { Effort: null } }) return options;

        var prepared = options.Clone();
        prepared.Reasoning = new ReasoningOptions { Effort = ReasoningEffort.None };
        return prepared;
    }

    private static AIContent ReadCitations(string json)
    {
        return Citations.ToContent(JsonNode.Parse(json)!.AsArray().Select(cited => new CitationAnnotation
        {
            Url = Uri.TryCreate($"{cited!["url"]}", UriKind.Absolute, out var url) ? url : null,
            Title = cited["title"]?.ToString(),
            AnnotatedRegions = IndexOf(cited["end_index"]) is { } end
                ? [new TextSpanAnnotatedRegion { StartIndex = IndexOf(cited["start_index"]), EndIndex = end }]
                : null,
        }));

        static int? IndexOf(JsonNode? node) => node is JsonValue value && value.TryGetValue<int>(out var index) ? index : null;
    }

    // Without tools, no server needs the thinking of earlier answers, which would only fill the context.
    private AdditionalPropertiesDictionary? Keep(string? attached, ChatOptions? options) =>
        attached is not null && options is { Tools.Count: > 0 } ? Attachments.Create(Origin, JsonNode.Parse(attached)!) : null;

    private IEnumerable<ChatMessage> Prepare(List<ChatMessage> messages, RequestStyle style)
    {
        if (style.OmitsAttachments) return messages;

        var start = Attachments.FindStart(messages, Origin);
        return messages.Select((message, index) => message.Role == ChatRole.Assistant ? Prepare(message, style, isRefused: index < start) : message);
    }

    private ChatMessage Prepare(ChatMessage message, RequestStyle style, bool isRefused)
    {
        var fields = isRefused ? null : Attachments.Find(message, Origin);
        if (style.FillsInThinking)
        {
            // Kimi takes an empty text for a missing one.
            fields ??= new JsonObject();
            fields["reasoning_content"] ??= string.Concat(message.Contents.OfType<TextReasoningContent>()) is { Length: > 0 } thinking ? thinking : " ";
        }

        if (fields is null) return message;

        var raw = new[] { message }.AsOpenAIChatMessages().Single();
        raw.Patch.Set(Path, fields.ToJsonString());
        return new ChatMessage(message.Role, message.Contents) { RawRepresentation = raw };
    }
}
