using AgentNet.AI.Exchanges;
using AgentNet.AI.Inspection;
using AgentNet.Exchanges;
using Microsoft.Extensions.AI;

namespace AgentNet.Gateway.Protocols.Chats;

/// <summary>Recognizes a chat completion that resumes, regenerates or edits the last exchange, for which OpenAI's protocol has no fields.</summary>
internal static class OpenAIRepeats
{
    private const string ContinuePrefix = "continue-";

    /// <summary>Returns null for a further message.</summary>
    /// <param name="last">The newest exchange of the thread.</param>
    public static async Task<AnswerRun?> FindAsync(ChatRequest request, JsonElement body, ChatThread thread, ChatMessage message, bool hasId, Exchange last)
    {
        var isResent = request.Header("X-Stainless-Retry-Count") is not (null or "0");
        var isOpenWebUI = request.Header("X-OpenWebUI-Chat-Id") is not null;
        if (request.Header("X-Replaces") is { } named) return await thread.ReplaceAsync(await thread.GetAsync(named), message.Text, () => message);
        if (hasId && await thread.FindSentAsync(message.MessageId) is { } known)
        {
            if (isResent && ChatThread.TextOf(known) == message.Text) return thread.Follow(known);

            // Open WebUI never resumes an answer. Its button asks for another one, or for the rest of one that has paused.
            var regenerates = isOpenWebUI && known.State != ExchangeState.Paused;
            return await thread.RepeatAsync(known, message.Text, regenerates, () => message) ?? thread.Follow(known);
        }

        // An unmarked request for a title is in the thread, but not in the client's history. The answer after it does not replace it.
        if (await thread.FindOpenQuestionAsync() is var (_, question) && OpenAIAnswers.IsAnswerTo(question, body, message.Text)) return null;

        // A client without ids repeats its request when the connection is lost.
        var isSame = !hasId && ChatThread.TextOf(last) == message.Text;
        if (isSame && last.State == ExchangeState.Running && message.Contents.All(content => content is TextContent)) return thread.Follow(last);

        var isWhole = isOpenWebUI && hasId;
        var readsHistory = isWhole || request.Get<GatewayOptions>().ReplaceByHistory;
        if (!(isSame && last.State == ExchangeState.Failed) && !(readsHistory && await IsLeftOutAsync(body, thread, last, isWhole))) return null;
        if (isSame && isResent) return thread.Follow(last);

        // A guess must not withdraw what the staff is about to decide.
        if (last.State == ExchangeState.Paused && (await thread.ShowAsync(last)).Questions is []) return isSame ? thread.Follow(last) : null;
        return await thread.CanReplaceAsync(last) ? await thread.ReplaceAsync(last, message.Text, () => message) : null;
    }

    /// <summary>Returns the message that asks for the rest of an answer. The client's history will never have it.</summary>
    public static ChatMessage ContinuationOf(Exchange cutOff) =>
        new(ChatRole.User, "Continue exactly where you stopped.") { MessageId = ContinuePrefix + cutOff.TaskId };

    /// <summary>Whether the client's history goes up to the exchange before the last one, as it does after an edit.</summary>
    /// <param name="isWhole">Whether the client is known to send its history. Others may send only the new message.</param>
    private static async Task<bool> IsLeftOutAsync(JsonElement body, ChatThread thread, Exchange last, bool isWhole)
    {
        var said = body.Items("messages").Where(message => message.Text("role") == "user").Select(message => message.AllText()).SkipLast(1).Reverse().ToList();

        // The answers to the questions of an exchange are messages of the client, but no exchanges.
        var lastText = ChatThread.TextOf(last);
        if (said.Count == 0 ? !isWhole : said.Take(1 + last.Calls.All.Count()).Contains(lastText)) return false;
        if (last.Input is not [{ MessageId: { } id }] || id.StartsWith(ContinuePrefix, StringComparison.Ordinal)) return false;

        var before = (await thread.ReadAsync()).LastOrDefault(exchange => exchange.Position < last.Position && exchange.ReplacedBy is null);
        if (before is null) return said.Count == 0;

        // A client may send documents with the words of the person, and keep only the words in its history.
        var beforeText = ChatThread.TextOf(before);
        var known = said.Take(1 + before.Calls.All.Count()).FirstOrDefault(text => text == beforeText || lastText.Contains(text, StringComparison.Ordinal));
        return known == beforeText && known != lastText;
    }
}
