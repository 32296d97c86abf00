using System.Runtime.CompilerServices;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Metering;

/// <summary>Sends another model's request to its fallback, in a form that all providers accept. The other model can go on from the answer.</summary>
internal sealed class FallbackClient(IChatClient client) : DelegatingChatClient(client)
{
    /// <summary>Whether a request refers to something that only its own server has.</summary>
    public static bool IsTiedToServer(ChatOptions? options) =>
        options is { ConversationId: not null } or { ContinuationToken: not null } or { AllowBackgroundResponses: true };

    /// <summary>Returns layers that lead to a fallback, and describe themselves as that one, so that requests are adapted to its provider.</summary>
    public static IChatClient Announce(IChatClient layers, IChatClient fallback) => new Announced(layers, fallback);

    public override async Task<ChatResponse> GetResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options = null, CancellationToken cancellationToken = default)
    {
        var response = await base.GetResponseAsync(Convert(messages), Convert(options), cancellationToken);
        foreach (var message in response.Messages) message.Contents = RenameCalls(message.Contents);
        response.ConversationId = null;
        return response;
    }

    public override async IAsyncEnumerable<ChatResponseUpdate> GetStreamingResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options = null, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        await foreach (var update in base.GetStreamingResponseAsync(Convert(messages), Convert(options), cancellationToken))
        {
            update.Contents = RenameCalls(update.Contents);
            update.ConversationId = null;
            yield return update;
        }
    }

    private static List<ChatMessage> Convert(IEnumerable<ChatMessage> messages) =>
        PortableIds.Replace(messages.Select(RemoveUnsignedThinking).Where(message => message.Contents.Count > 0));

    // Anthropic refuses thinking without a signature.
    private static ChatMessage RemoveUnsignedThinking(ChatMessage message)
    {
        var copy = message.Clone();
        copy.Contents = [.. message.Contents.Where(content => content is not TextReasoningContent { ProtectedData: null or "" })];
        return copy;
    }

    /// <summary>The fallback gets only the declarations of functions, since the loop of the other model runs them.</summary>
    private static ChatOptions? Convert(ChatOptions? options)
    {
        if (options?.Clone() is not { } converted) return null;

        converted.ModelId = null;
        converted.Tools = options.Tools?.Select(tool => tool is AIFunction function ? function.AsDeclarationOnly() : tool).ToList();
        return converted;
    }

    private static List<AIContent> RenameCalls(IList<AIContent> answer) => [.. answer.Select(content =>
        content is FunctionCallContent { InformationalOnly: false } call && !PortableIds.IsPortable(call.CallId)
            ? new FunctionCallContent($"call_{Guid.NewGuid():n}", call.Name, call.Arguments)
            {
                AdditionalProperties = call.AdditionalProperties, Exception = call.Exception,
            }
            : content)];

    private sealed class Announced(IChatClient layers, IChatClient fallback) : DelegatingChatClient(layers)
    {
        public override object? GetService(Type serviceType, object? serviceKey = null) => fallback.GetService(serviceType, serviceKey);
    }
}
