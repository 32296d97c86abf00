using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using AgentNet.AI.Exchanges.Files;
using AgentNet.AI.Exchanges.Transcript;
using AgentNet.AI.Metering;
using AgentNet.AI.Requests;
using AgentNet.Durable.Recording;
using AgentNet.Models.Servers;
using Microsoft.Extensions.AI;

namespace AgentNet.Models.Requests;

/// <summary>
/// Makes the answers of all chat clients alike: separates the model's thinking from its answer, gives function calls an id, marks those whose
/// arguments cannot be read, and counts the used tokens only once. In requests, it marks the results of calls that have failed.
/// </summary>
internal sealed partial class AnswerReader : DelegatingChatClient
{
    private readonly bool _isOpenAI;
    private readonly bool _beginsInTemplate;

    private AnswerReader(IChatClient model)
        : base(model)
    {
        var metadata = model.GetService<ChatClientMetadata>();
        _isOpenAI = metadata?.ProviderName == "openai";
        _beginsInTemplate = BeginsInTemplate().IsMatch(metadata?.DefaultModelId ?? "");
    }

    /// <summary>Wraps a client once, together with the layer that prepares the results of tools for it.</summary>
    public static IChatClient Over(IChatClient model) => model.GetService<AnswerReader>() is null ? new AnswerReader(new ToolPictures(model)) : model;

    public override async Task<ChatResponse> GetResponseAsync(IEnumerable<ChatMessage> messages, ChatOptions? options = null, CancellationToken cancellationToken = default)
    {
        var response = await base.GetResponseAsync(MarkErrors(messages), options, cancellationToken);
        foreach (var message in response.Messages)
        {
            var thinking = new ThinkingSplitter(mayLackBeginning: true);
            message.Contents = [.. message.Contents.SelectMany(content => Read(content, thinking)), .. thinking.End()];
        }

        return response;
    }

    public override async IAsyncEnumerable<ChatResponseUpdate> GetStreamingResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options = null, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        var thinking = new ThinkingSplitter(_beginsInTemplate);
        var split = new SplitCharacters();
        UsageContent? usage = null;
        ChatResponseUpdate? last = null;
        await foreach (var original in base.GetStreamingResponseAsync(MarkErrors(messages), options, cancellationToken))
        {
            // The application's telemetry or cache reads its updates again at the end of the stream.
            var update = last = original.Clone();
            var contents = new List<AIContent>(update.Contents.Count);
            foreach (var content in update.Contents)
            {
                if (content is TextContent text) text.Text = split.Join(text.Text);
                if (content is TextReasoningContent reasoning) reasoning.Text = split.Join(reasoning.Text);

                // OpenAI's client repeats the total so far, and these totals would be added up.
                if (_isOpenAI && content is UsageContent total) usage = total;
                else contents.AddRange(Read(content, thinking));
            }

            // Microsoft.Extensions.AI drops a streamed refusal.
            if (update.RawRepresentation is OpenAI.Chat.StreamingChatCompletionUpdate { RefusalUpdate: { Length: > 0 } refusal })
                contents.Add(new ErrorContent(refusal) { ErrorCode = ResponsesProtocol.Declined });
            update.Contents = contents;
            yield return update;
        }

        List<AIContent> rest = [.. thinking.End(), .. usage is null ? [] : new AIContent[] { usage }];
        if (last is null || rest.Count == 0) yield break;

        yield return new ChatResponseUpdate(last.Role, rest)
        {
            MessageId = last.MessageId,
            ResponseId = last.ResponseId,
            FinishReason = last.FinishReason,
            ModelId = last.ModelId,
            CreatedAt = last.CreatedAt,
        };
    }

    // DeepSeek-R1, QwQ, Qwen3-Thinking and similar models. Their templates end with the opening tag, so their answers begin without it.
    [GeneratedRegex(@"\br1\b|qwq|thinking", RegexOptions.IgnoreCase)]
    private static partial Regex BeginsInTemplate();

    private static IEnumerable<AIContent> Split(TextContent text, ThinkingSplitter thinking)
    {
        var parts = thinking.Split(text);
        if (text.Annotations is not { Count: > 0 }) return parts;

        // Citations must not get lost with a text that is empty, changed or held back.
        List<AIContent> cited = [.. parts];
        if (cited is not [.., TextContent]) cited.Add(new TextContent(""));
        cited[^1].Annotations = text.Annotations;
        return cited;
    }

    /// <summary>Clients tell the model that a call has failed (is_error) if its result has an exception, which a stored session does not keep.</summary>
    private static List<ChatMessage> MarkErrors(IEnumerable<ChatMessage> messages)
    {
        return [.. messages.Select(message => message.Role == ChatRole.Tool && message.Contents.Any(IsError) ? Mark(message.Clone()) : message)];

        static bool IsError(AIContent content) => content is FunctionResultContent result && CallResults.StateOf(result.Result) != ToolCallState.Completed;

        static ChatMessage Mark(ChatMessage copy)
        {
            copy.Contents = [.. copy.Contents];
            for (var index = 0; index < copy.Contents.Count; index++)
            {
                if (copy.Contents[index] is not FunctionResultContent result || !IsError(result)) continue;

                copy.Contents[index] = result = result.With(result.Result);
                result.Exception ??= new InvalidOperationException("The call has failed, or was denied.");
            }

            return copy;
        }
    }

    private IEnumerable<AIContent> Read(AIContent content, ThinkingSplitter thinking)
    {
        if (content is TextContent text) return Split(text, thinking);
        if (content is TextReasoningContent) return [.. thinking.Pass(), content];

        // The program's own client of the Responses API reports errors as content.
        if (_isOpenAI && content is ErrorContent { ErrorCode: not ResponsesProtocol.Declined } error)
            throw Refusal.InAnswer(new JsonObject { ["code"] = error.ErrorCode, ["message"] = error.Message, ["param"] = error.Details });
        if (content is not FunctionCallContent call) return [content];

        // Marked here, since the exception is lost when the answer is stored. From other clients than OpenAI's, a call without arguments is valid.
        if (call.Exception is not null || (_isOpenAI && call.Arguments is null)) (call.AdditionalProperties ??= [])[ModelCall.Unreadable] = true;
        call.Arguments ??= new Dictionary<string, object?>();
        return [call.InformationalOnly ? call : CallIds.WithId(call)];
    }
}
