using System.Text.Json;
using System.Text.Json.Nodes;
using AgentNet.AI.Exchanges.Sessions;
using AgentNet.AI.Requests;
using AgentNet.Models.Requests;
using AgentNet.Models.Teams;
using AgentNet.Tasks.Inputs;
using Microsoft.Agents.AI;

namespace AgentNet.Models;

/// <summary>
/// Reads and writes a session whose messages are in the log of its conversation. The usual chat history also stays in memory, and only its new messages
/// pass through the JSON of the agent, whose provider may know contents and options of its own.
/// </summary>
internal static class LoggedSession
{
    // More than models take at once. Each turn handles the whole session, which must not grow without end. The transcript keeps everything.
    private const int MaxTokens = 2_000_000;

    /// <param name="log">Null if the conversation does not use its log.</param>
    public static async ValueTask<AgentSession> ReadAsync(AIAgent agent, JsonElement stored, SessionMessages? log, CancellationToken cancellationToken)
    {
        if (log is null || !MessageLists.AreIn(stored)) return await DeserializeAsync(stored);

        var (json, provider) = (JsonObject.Create(stored)!, agent.GetService<InMemoryChatHistoryProvider>());
        var objects = await log.FillAsync(json, FindHistory(json, provider), cancellationToken);
        var session = await DeserializeAsync(JsonSerializer.SerializeToElement(json, ChatInput.Json));
        if (objects.Count == 0) return session;
        if (session is not ChatClientAgentSession) return await DeserializeAsync(await log.ExpandAsync(stored, cancellationToken));

        foreach (var (logged, message) in objects.FindAll(logged => logged.Message is null).Zip(provider!.GetMessages(session))) logged.SetMessage(message);
        provider.SetMessages(session, objects.ConvertAll(logged => logged.Message!));
        log.Begin(objects);
        return session;

        ValueTask<AgentSession> DeserializeAsync(JsonElement content) => TeamSerializer.Of(agent)?.ReadAsync(agent, content, cancellationToken)
            ?? agent.DeserializeSessionAsync(content, cancellationToken: cancellationToken);
    }

    public static async ValueTask<JsonElement> WriteAsync(AIAgent agent, AgentSession session, SessionMessages? log, CancellationToken cancellationToken)
    {
        if (session is not ChatClientAgentSession || agent.GetService<InMemoryChatHistoryProvider>() is not { } provider)
            return Pack(await SerializeAsync(), log);

        var messages = provider.GetMessages(session);
        if (HistoryFit.Shorten(messages, MaxTokens, question: messages.Count) is var bounded && !ReferenceEquals(bounded, messages))
            provider.SetMessages(session, messages = [.. bounded]);
        if (log is null) return await SerializeAsync();

        var matches = log.Match(messages);
        provider.SetMessages(session, [.. messages.Where((_, index) => matches[index] is null)]);
        var json = JsonSerializer.SerializeToNode(await SerializeAsync(), ChatInput.Json) as JsonObject;
        provider.SetMessages(session, messages);

        // An agent around this one may write the session in another form.
        if (messages.Count == 0 || FindHistory(json, provider) is not { } history || history.Count != matches.Count(match => match is null))
            return Pack(await SerializeAsync(), log);

        var numbers = log.Store(matches, new Queue<byte[]>(history.Select(MessageLists.ToJson)));
        return MessageLists.Pack(json!, list => list == history ? numbers : Store(list, log));

        ValueTask<JsonElement> SerializeAsync() => agent.SerializeSessionAsync(session, cancellationToken: cancellationToken);
    }

    /// <summary>Moves the messages of any session to the log.</summary>
    public static JsonElement Pack(JsonElement session, SessionMessages? log) =>
        log is null || session.ValueKind != JsonValueKind.Object ? session : Pack(JsonObject.Create(session)!, log);

    public static JsonElement Pack(JsonObject session, SessionMessages? log) =>
        log is null ? JsonSerializer.SerializeToElement(session) : MessageLists.Pack(session, list => Store(list, log));

    private static List<int>? Store(JsonArray list, SessionMessages log) =>
        MessageLists.HasMessages(list) ? [.. list.Select(message => log.Store(MessageLists.ToJson(message)))] : null;

    private static JsonArray? FindHistory(JsonObject? session, InMemoryChatHistoryProvider? provider) =>
        provider is null ? null : ((session?["stateBag"] as JsonObject)?[provider.StateKeys[0]] as JsonObject)?["messages"] as JsonArray;
}
