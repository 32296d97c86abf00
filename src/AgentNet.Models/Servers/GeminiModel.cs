using System.Runtime.CompilerServices;
using AgentNet.AI.Exchanges;
using AgentNet.AI.Metering;
using Microsoft.Extensions.AI;

namespace AgentNet.Models.Servers;

/// <summary>Completes the answers of Google's client with ids of calls, citations and finish reasons, and leaves out messages that Gemini refuses.</summary>
internal sealed class GeminiModel : DelegatingChatClient
{
    private GeminiModel(IChatClient model)
        : base(model)
    {
    }

    /// <summary>Wraps Google's client once. A layer that runs or stores calls must see their final ids, so a client with one stays as it is.</summary>
    public static IChatClient Over(IChatClient model) =>
        Is(model) && model.GetService<GeminiModel>() is null
        && model.GetService<FunctionInvokingChatClient>() is null && model.GetService<MeteredChatClient>() is null
            ? new GeminiModel(model)
            : model;

    /// <summary>Whether the model has tried to call a function, and Gemini could not read the call. Google's client gives only that this reason.</summary>
    public static bool HasBrokenCall(IChatClient model, ChatResponse answer) => answer.FinishReason == ChatFinishReason.ToolCalls && Is(model)
        && !answer.Messages.Any(message => message.Contents.Any(content => content is FunctionCallContent));

    public override async Task<ChatResponse> GetResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options = null, CancellationToken cancellationToken = default)
    {
        var response = await base.GetResponseAsync(messages.Where(HasParts), options, cancellationToken);
        HashSet<Uri> cited = [];
        foreach (var message in response.Messages) Complete(message.Contents, cited);
        response.FinishReason = FindReason(response.RawRepresentation, response.FinishReason);
        return response;
    }

    public override async IAsyncEnumerable<ChatResponseUpdate> GetStreamingResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options = null, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        HashSet<Uri> cited = [];
        await foreach (var update in base.GetStreamingResponseAsync(messages.Where(HasParts), options, cancellationToken))
        {
            update.FinishReason = FindReason(update.RawRepresentation, update.FinishReason);
            Complete(update.Contents, cited);
            yield return update;
        }
    }

    private static bool Is(IChatClient model) => model.GetService<ChatClientMetadata>()?.ProviderName == StreamEnd.Gemini;

    private static bool HasParts(ChatMessage message) => message.Role != ChatRole.Assistant || message.Contents.Any(
        content => content is TextContent { Text: not "" } or DataContent or UriContent or FunctionCallContent or FunctionResultContent);

    private static void Complete(IList<AIContent> contents, HashSet<Uri> cited)
    {
        for (var index = 0; index < contents.Count; index++)
        {
            // Gemini 2.5 gives its calls no id.
            if (contents[index] is FunctionCallContent call) contents[index] = CallIds.WithId(call);
            if (contents[index] is WebSearchToolResultContent search && Cite(search, cited) is [_, ..] citations) contents.Add(Citations.ToContent(citations));
        }
    }

    /// <summary>The results of Gemini's search are the pages on which it has grounded the answer.</summary>
    private static List<CitationAnnotation> Cite(WebSearchToolResultContent search, HashSet<Uri> cited) =>
    [
        .. from page in (search.Outputs ?? []).OfType<UriContent>()
           where cited.Add(page.Uri)
           select new CitationAnnotation { Url = page.Uri, Title = page.AdditionalProperties?.GetValueOrDefault("title") as string },
    ];

    /// <summary>Google's client drops the reason of an answer without content, and takes each reason that it does not know for a filter.</summary>
    /// <exception cref="HttpIOException">The model has given up for a reason that may pass, such as OTHER or MALFORMED_RESPONSE.</exception>
    private static ChatFinishReason? FindReason(object? response, ChatFinishReason? ofClient) => StreamEnd.FindGeminiReason(response) switch
    {
        "" => ofClient,
        "STOP" => ofClient ?? ChatFinishReason.Stop,
        "MAX_TOKENS" => ChatFinishReason.Length,
        "MALFORMED_FUNCTION_CALL" or "UNEXPECTED_TOOL_CALL" => ChatFinishReason.ToolCalls,
        "SAFETY" or "RECITATION" or "LANGUAGE" or "BLOCKLIST" or "PROHIBITED_CONTENT" or "SPII"
            or "IMAGE_SAFETY" or "IMAGE_PROHIBITED_CONTENT" or "IMAGE_RECITATION" => ChatFinishReason.ContentFilter,
        var other => throw new HttpIOException(HttpRequestError.InvalidResponse, $"Gemini has given up its answer, with the reason {other}."),
    };
}
