using System.Collections;
using Microsoft.Extensions.AI;

namespace AgentNet.Models.Servers;

/// <summary>Google's client gives an answer without content no reason for its end, so a blocked one would look empty, and be retried.</summary>
internal static class GeminiFilter
{
    private static readonly string[] Reasons = ["SAFETY", "RECITATION", "BLOCKLIST", "PROHIBITED", "SPII"];

    /// <summary>Returns null unless Gemini has blocked the prompt or the answer.</summary>
    /// <param name="raw">The object of the client's library for an answer or an update.</param>
    public static ChatFinishReason? FindReason(object? raw, IList<AIContent> contents)
    {
        if (contents is not ([] or [ErrorContent]) || raw?.GetType().FullName != "Google.GenAI.Types.GenerateContentResponse") return null;

        var reason = Read(raw, "Candidates") is IList { Count: > 0 } candidates ? $"{Read(candidates[0], "FinishReason")}" : "";
        var isBlocked = Read(Read(raw, "PromptFeedback"), "BlockReason") is not null
            || Reasons.Any(known => reason.Contains(known, StringComparison.OrdinalIgnoreCase));
        return isBlocked ? ChatFinishReason.ContentFilter : null;
    }

    private static object? Read(object? owner, string name) => owner?.GetType().GetProperty(name)?.GetValue(owner);
}
