using System.Collections;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Metering;

/// <summary>
/// Fails like a broken connection if an answer lacks its ending. These providers always say why an answer ends, but their clients return half an
/// answer if its stream just stops, and Google's also after an error in the stream.
/// </summary>
internal sealed class StreamEnd : DelegatingChatClient
{
    public const string Gemini = "gcp.gen_ai";

    /// <summary>The code of the error by which a model of OpenAI declines to answer.</summary>
    public const string Declined = "Refusal";

    private readonly string _provider;
    private readonly bool _mayBeRewritten;

    private StreamEnd(IChatClient model, string provider, bool mayBeRewritten)
        : base(model) => (_provider, _mayBeRewritten) = (provider, mayBeRewritten);

    /// <summary>Wraps the client of such a provider once.</summary>
    /// <param name="mayBeRewritten">Whether an answer is accepted if the program's middleware has written it, and not the provider.</param>
    public static IChatClient Over(IChatClient model, bool mayBeRewritten = false) =>
        model.GetService<ChatClientMetadata>()?.ProviderName is ("openai" or "anthropic" or Gemini) and var provider && model.GetService<StreamEnd>() is null
            ? new StreamEnd(model, provider, mayBeRewritten)
            : model;

    /// <summary>Returns Gemini's own word for the end of an answer, or "". Its client drops the reason if the answer has no content.</summary>
    public static string FindGeminiReason(object? response)
    {
        if (Read(Read(response, "PromptFeedback"), "BlockReason") is not null) return "SAFETY";

        var reason = Read(response, "Candidates") is IList { Count: > 0 } candidates ? $"{Read(candidates[0], "FinishReason")}" : "";
        return reason == "FINISH_REASON_UNSPECIFIED" ? "" : reason;

        // This package does not reference Google's library.
        static object? Read(object? owner, string name) => owner?.GetType().GetProperty(name)?.GetValue(owner);
    }

    public override async IAsyncEnumerable<ChatResponseUpdate> GetStreamingResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options = null, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        var (hasEnded, isOfProvider) = (false, !_mayBeRewritten);
        await foreach (var update in base.GetStreamingResponseAsync(messages, options, cancellationToken))
        {
            hasEnded = hasEnded || Ends(update);
            isOfProvider |= update.RawRepresentation is not null;
            yield return update;
        }

        if (isOfProvider && !hasEnded) throw new HttpIOException(HttpRequestError.ResponseEnded, "The model's answer has ended before it was complete.");
    }

    private bool Ends(ChatResponseUpdate update) => update.FinishReason is not null
        || update.Contents is [.., ErrorContent { ErrorCode: Declined }]
        || (_provider == Gemini && FindGeminiReason(update.RawRepresentation) != "");
}
