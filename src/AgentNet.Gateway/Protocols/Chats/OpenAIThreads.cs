using AgentNet.AI.Exchanges;
using AgentNet.AI.Inspection;
using AgentNet.Exchanges;

namespace AgentNet.Gateway.Protocols.Chats;

/// <summary>Finds the thread of a chat completion, for which OpenAI's protocol has no field.</summary>
internal static class OpenAIThreads
{
    private const int MaxNamesakes = 1000;
    private const int MaxCompared = 10;

    /// <summary>Uses the thread that the client names, or else recognizes it by the history. The history only chooses among the person's threads.</summary>
    public static async Task<ChatThread> FindAsync(ChatRequest request, JsonElement body, string messageId)
    {
        if ((request.Header("X-Thread-Id") ?? body.Field("metadata").Text("thread")) is { } named) return new ChatThread(request, named);

        // The ids of its temporary chats contain a colon.
        if (request.Header("X-OpenWebUI-Chat-Id") is { } chat) return new ChatThread(request, ThreadId.IsValid(chat) ? chat : ChatThread.Hash(chat));

        var messages = body.Items("messages");
        var said = messages.FindAll(message => message.Text("role") == "user");
        var prefix = $"{ChatThread.Hash(said[0].AllText())[..16]}-";
        var fresh = new ChatThread(request, prefix + ChatThread.Hash(messageId)[..16]);
        if (said.Count == 1) return fresh;

        // The threads that follow are mostly those with other beginnings.
        var next = await ChatThread.ListAsync(request, after: prefix, MaxCompared);
        if (next.Count == MaxCompared && next[^1].Id.StartsWith(prefix, StringComparison.Ordinal))
            next = await ChatThread.ListAsync(request, after: prefix, MaxNamesakes);

        var namesakes = next
            .Where(thread => thread.Id.StartsWith(prefix, StringComparison.Ordinal))
            .OrderByDescending(thread => thread.LastAt)
            .Take(MaxCompared)
            .Select(thread => new ChatThread(request, thread.Id))
            .ToList();
        if (namesakes.Count <= 1) return namesakes.FirstOrDefault() ?? fresh;

        var answered = messages.LastOrDefault(message => message.Text("role") == "assistant").AllText();
        foreach (var thread in namesakes)
            if (await thread.ReadAsync(limit: 1) is [var last] && IsSame(last, said[^2].AllText(), answered)) return thread;

        return namesakes[0];
    }

    private static bool IsSame(Exchange exchange, string said, string answered) =>
        ChatThread.TextOf(exchange) == said && answered.Contains(exchange.Answer.LastOrDefault()?.Text.Trim() ?? "", StringComparison.Ordinal);
}
