using AgentNet.Metering;
using AgentNet.ReadyAgents.Models.Servers;
using Microsoft.Extensions.AI;

namespace AgentNet.ReadyAgents.Models;

/// <summary>Shortens a conversation to fit into the context of a model. Instructions and the newest turn stay.</summary>
internal static class HistoryFit
{
    private const string LeftOut = "[Left out: the conversation has grown too long.]";

    // More is left out than necessary, so that the next turns fit too, and servers can reuse their caches for the unchanged beginning.
    private const double FillAfterwards = 0.75;

    /// <summary>Estimates four bytes a token. The model's thinking counts only beside a call, where servers read it again.</summary>
    public static long EstimateTokens(IEnumerable<ChatMessage> messages) => TokenEstimate.Of(messages);

    /// <summary>Leaves out whole turns, the oldest first, and then the oldest results of functions. Changes no message itself.</summary>
    /// <param name="tokens">The size to aim for. The result is larger if instructions and the newest turn are.</param>
    public static List<ChatMessage> Shorten(IReadOnlyList<ChatMessage> messages, long tokens)
    {
        var kept = messages.ToList();
        var size = TokenEstimate.Of(kept);
        if (size <= tokens) return kept;

        var target = (long)(tokens * FillAfterwards);
        var newest = kept.FindLastIndex(message => message.Role == ChatRole.User);
        for (var index = 0; index < newest && (size > target || kept[index].Role != ChatRole.User);)
        {
            if (kept[index].Role == ChatRole.System)
            {
                index++;
                continue;
            }

            size -= TokenEstimate.Of(kept[index]);
            kept.RemoveAt(index);
            newest--;
        }

        // Thinking stays with its call, unless it leaves too little room for the results.
        if (size > tokens && kept.Sum(TokenEstimate.ThinkingBytesOf) / 4 > tokens / 2)
        {
            kept = [.. kept.Select(Attachments.Remove)];
            size = TokenEstimate.Of(kept);
        }

        // The last message stays: it has the results that the model has just asked for.
        for (var index = 0; index < kept.Count - 1 && size > target; index++)
        {
            if (kept[index].Role != ChatRole.Tool) continue;

            size -= TokenEstimate.Of(kept[index]);
            kept[index] = WithResults(kept[index], _ => LeftOut);
            size += TokenEstimate.Of(kept[index]);
        }

        if (size > tokens && kept[^1].Role == ChatRole.Tool) kept[^1] = CutResults(kept[^1], tokens - (size - TokenEstimate.Of(kept[^1])));
        return kept;
    }

    private static ChatMessage CutResults(ChatMessage message, long tokens)
    {
        var longest = (int)Math.Max(0, tokens * 3 / message.Contents.Count);
        return WithResults(message, result => result.Length <= longest ? result : $"{result[..longest]}\n[Cut off here: the result has {result.Length} characters, which is too long for you.]");
    }

    private static ChatMessage WithResults(ChatMessage message, Func<string, string> change)
    {
        var changed = message.Clone();
        changed.Contents = [.. message.Contents.Select(content => content is FunctionResultContent result ? new FunctionResultContent(result.CallId, change($"{result.Result}")) : content)];
        return changed;
    }
}
