using AgentNet.AI.Metering;

namespace AgentNet.Models.Servers;

/// <summary>The form in which a request is sent to a server with OpenAI's protocols. Only a refusal tells that a model needs another one.</summary>
internal sealed record RequestStyle
{
    /// <summary>Whether the request goes to the Responses API, and not to chat completions.</summary>
    public bool UsesResponses { get; init; }

    /// <summary>Whether encrypted reasoning is not requested, since models that do not think refuse that.</summary>
    public bool OmitsEncryptedReasoning { get; init; }

    /// <summary>Whether requests with tools switch reasoning off, which OpenAI's models since GPT-5.6 require on chat completions.</summary>
    public bool DisablesReasoning { get; init; }

    /// <summary>Whether every earlier answer gets the field reasoning_content. DeepSeek and Kimi require it, also for answers of other models.</summary>
    public bool FillsInThinking { get; init; }

    /// <summary>Whether attachments are left out, since the server does not accept them: the key belongs to another account now, for example.</summary>
    public bool OmitsAttachments { get => field || RefusesThinkingFields; init; }

    /// <summary>Whether the server takes no thinking back at all, so that no conversation needs to try.</summary>
    public bool RefusesThinkingFields { get; init; }

    /// <summary>Whether a refusal only says that the model needs another style.</summary>
    public static bool IsAboutStyle(Refusal refusal) => WantsResponses(refusal) || WantsNoEncryptedReasoning(refusal) || WantsThinking(refusal);

    /// <summary>Whether the server has read the request and refuses one of its fields, so that it does have this protocol for this model.</summary>
    public static bool IsAboutField(Refusal refusal) => refusal.Status is 400 or 422 && refusal.Param is not (null or "model");

    /// <summary>Returns the styles that the server may accept after this refusal, the best one first.</summary>
    /// <param name="mayChangeProtocol">Whether the other protocol may be used.</param>
    /// <param name="mayDisableReasoning">Whether the request has tools, and no effort is set.</param>
    public IEnumerable<RequestStyle> FindAlternatives(Refusal refusal, bool mayChangeProtocol, bool mayDisableReasoning, bool hasAttachments)
    {
        if (UsesResponses)
        {
            if (WantsNoEncryptedReasoning(refusal)) yield return this with { OmitsEncryptedReasoning = true };
        }
        else
        {
            if (mayChangeProtocol && WantsResponses(refusal)) yield return new RequestStyle { UsesResponses = true };
            if (mayDisableReasoning && refusal.Mentions("reasoning_effort")) yield return this with { DisablesReasoning = true };
            if (hasAttachments && WantsNoThinking(refusal)) yield return this with { RefusesThinkingFields = true, FillsInThinking = false };
            if (WantsThinking(refusal) && (RefusesThinkingFields || !OmitsAttachments))
                yield return this with { FillsInThinking = true, RefusesThinkingFields = false };
        }

        if ((hasAttachments || FillsInThinking) && refusal.Status is 400 or 404 or 422)
            yield return this with { OmitsAttachments = true, FillsInThinking = false };

        // Some models, regions and keys with limited permissions have only chat completions.
        if (mayChangeProtocol && UsesResponses) yield return new RequestStyle();
    }

    private static bool WantsResponses(Refusal refusal) => refusal.Mentions("v1/responses", "Responses API", "chatCompletion operation does not work");

    private static bool WantsNoEncryptedReasoning(Refusal refusal) => refusal.Param == "include" || refusal.Mentions("Encrypted content is not supported");

    private static bool WantsNoThinking(Refusal refusal) => refusal.Mentions("reasoning_content", "reasoning_details", "thinking_blocks")
        && refusal.Mentions("unsupported", "not permitted", "extra_forbidden", "unknown field", "unrecognized");

    private static bool WantsThinking(Refusal refusal) => refusal.Mentions("reasoning_content");
}
