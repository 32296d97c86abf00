using System.ClientModel.Primitives;
using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using AgentNet.AI.Inspection;
using AgentNet.AI.Metering;
using AgentNet.AI.Requests;
using Microsoft.Extensions.AI;
using OpenAI;
using OpenAI.Responses;

// OpenAI's library marks the Responses API as experimental.
#pragma warning disable OPENAI001

namespace AgentNet.Models.Servers;

/// <summary>
/// Sends requests to the Responses API. The server stores nothing: each request has the whole conversation. The items of an answer are its
/// <see cref="Attachments"/>, since Microsoft.Extensions.AI drops parts of them, such as ids and the phase of a message.
/// </summary>
internal sealed class ResponsesProtocol(OpenAIClient server, string model)
{
    /// <summary>The error code with which Microsoft.Extensions.AI marks that a model declines to answer.</summary>
    public const string Declined = StreamEnd.Declined;

    private readonly IChatClient _client = server.GetResponsesClient().AsIChatClient(model);

    public string Origin => $"responses {model}";

    public async Task<ChatResponse> SendAsync(List<ChatMessage> messages, ChatOptions? options, RequestStyle style, CancellationToken cancellationToken)
    {
        var response = await _client.GetResponseAsync(Prepare(messages, style), Prepare(options, style), cancellationToken);
        var result = (ResponseResult)response.RawRepresentation!;
        ThrowIfFailed(result);
        AddCacheWrites(response.Usage, result);

        var contents = response.Messages.SelectMany((message, index) => index == 0 ? message.Contents : message.Contents.Prepend(new TextContent("\n\n")));
        var answer = new ChatMessage(ChatRole.Assistant, [.. contents.Select(Detach)]) { MessageId = response.ResponseId };
        if (result.Status == ResponseStatus.Incomplete) response.FinishReason ??= ChatFinishReason.Length;
        else answer.AdditionalProperties = Keep(result.OutputItems, style);
        response.FinishReason ??= answer.Contents.Any(content => content is FunctionCallContent) ? ChatFinishReason.ToolCalls : ChatFinishReason.Stop;
        response.Messages = [answer];
        return response;
    }

    public async IAsyncEnumerable<ChatResponseUpdate> StreamAsync(
        List<ChatMessage> messages, ChatOptions? options, RequestStyle style, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        string? id = null;
        var items = new List<ResponseItem>();
        await foreach (var update in _client.GetStreamingResponseAsync(Prepare(messages, style), Prepare(options, style), cancellationToken))
        {
            update.MessageId = id ??= update.ResponseId ?? $"{Guid.NewGuid():n}";
            update.Contents = [.. update.Contents.Select(Detach)];
            switch (update.RawRepresentation)
            {
                case StreamingResponseOutputItemAddedUpdate { Item: MessageResponseItem } when items.Any(item => item is MessageResponseItem):
                    update.Contents.Add(new TextContent("\n\n"));
                    break;
                // Microsoft.Extensions.AI makes two updates of the event that ends a search.
                case StreamingResponseOutputItemDoneUpdate done when !items.Contains(done.Item):
                    items.Add(done.Item);
                    break;
                case StreamingResponseCompletedUpdate completed:
                    AddCacheWrites(update.Contents.OfType<UsageContent>().FirstOrDefault()?.Details, completed.Response);
                    update.AdditionalProperties = Keep(items, style);
                    break;
                case StreamingResponseIncompleteUpdate { Response: var result }:
                    var isFiltered = result.IncompleteStatusDetails?.Reason == ResponseIncompleteStatusReason.ContentFilter;
                    update.FinishReason = isFiltered ? ChatFinishReason.ContentFilter : ChatFinishReason.Length;
                    if (result.Usage is { } used)
                        update.Contents.Add(new UsageContent(new UsageDetails
                        {
                            InputTokenCount = used.InputTokenCount,
                            OutputTokenCount = used.OutputTokenCount,
                            CachedInputTokenCount = used.InputTokenDetails?.CachedTokenCount,
                            ReasoningTokenCount = used.OutputTokenDetails?.ReasoningTokenCount,
                        }));
                    AddCacheWrites(update.Contents.OfType<UsageContent>().LastOrDefault()?.Details, result);
                    break;
                case StreamingResponseFailedUpdate failed:
                    ThrowIfFailed(failed.Response);
                    break;
                case StreamingResponseErrorUpdate error:
                    // The documentation has the fields in the event itself, and the real server in its field "error".
                    var json = ToJson(error);
                    throw Refusal.InAnswer(json["error"] ?? json);
            }

            yield return update;
        }
    }

    private static void ThrowIfFailed(ResponseResult result)
    {
        if (result.Error is not null || result.Status == ResponseStatus.Failed) throw Refusal.InAnswer(ToJson(result)["error"] ?? new JsonObject());
    }

    private static void AddCacheWrites(UsageDetails? usage, ResponseResult result)
    {
        if (usage is not null && result.Usage?.InputTokenDetails?.CacheWriteTokenCount is > 0 and var written)
            (usage.AdditionalCounts ??= [])[ProviderUsage.CacheWrites] = (long)written;
    }

    private static JsonNode ToJson(object value) => JsonNode.Parse(ModelReaderWriter.Write(value))!;

    /// <summary>Removes what only this server can read. The attachments have it, and clients of other models would send it to theirs.</summary>
    private static AIContent Detach(AIContent content)
    {
        if (content is TextReasoningContent thinking) return new TextReasoningContent(thinking.Text);
        if (content is FunctionCallContent) content.RawRepresentation = null;
        return content;
    }

    private static ChatOptions Prepare(ChatOptions? options, RequestStyle style)
    {
        var prepared = options?.Clone() ?? new ChatOptions();

        // Unlike chat completions, this API makes functions strict by default, and the model would have to fill in every optional argument.
        (prepared.AdditionalProperties ??= []).TryAdd("strict", false);
        prepared.RawRepresentationFactory = client =>
        {
            var request = options?.RawRepresentationFactory?.Invoke(client) as CreateResponseOptions ?? new CreateResponseOptions();
            request.StoredOutputEnabled ??= false;
            if (!style.OmitsEncryptedReasoning) request.IncludedProperties.Add(IncludedResponseProperty.ReasoningEncryptedContent);
            return request;
        };
        return prepared;
    }

    /// <summary>Earlier releases have stored each search twice, and the server refuses an id that repeats.</summary>
    private static IEnumerable<AIContent> Restore(JsonArray items) => items.Select(item => item!.ToJsonString()).Distinct()
        .Select(item => new AIContent { RawRepresentation = ModelReaderWriter.Read<ResponseItem>(BinaryData.FromString(item)) });

    private AdditionalPropertiesDictionary Keep(IEnumerable<ResponseItem> items, RequestStyle style)
    {
        var properties = Attachments.Create(Origin, new JsonArray([.. items.Select(ToJson)]));
        return style.OmitsAttachments ? Attachments.MarkStart(properties, Origin) : properties;
    }

    private IEnumerable<ChatMessage> Prepare(List<ChatMessage> messages, RequestStyle style)
    {
        var start = style.OmitsAttachments ? messages.Count : Attachments.FindStart(messages, Origin);
        return messages.Select((message, index) =>
        {
            if (message.Role != ChatRole.Assistant) return message;

            // The server refuses reasoning that it has not written itself.
            var contents = index >= start && Attachments.Find(message, Origin) is JsonArray { Count: > 0 } items
                ? Restore(items)
                : message.Contents.Where(content => content is not (TextReasoningContent or TextContent { Text: "" }));
            return new ChatMessage(message.Role, [.. contents]);
        });
    }
}
