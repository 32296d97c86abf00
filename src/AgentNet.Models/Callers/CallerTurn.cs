using System.Text.Json;
using AgentNet.AI.Exchanges.Transcript;
using AgentNet.AI.Inspection;
using AgentNet.AI.Runs;
using AgentNet.Models.Teams;
using AgentNet.Tasks.Inputs;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;

namespace AgentNet.Models.Callers;

/// <summary>Gives a hosted agent the session, state and properties of a caller in C#, and returns what the run has changed.</summary>
internal sealed class CallerTurn(AIAgent agent, CallerInput caller, TaskContext context)
{
    private static readonly string[] UsualHistoryKeys = [nameof(InMemoryChatHistoryProvider), "WorkflowChatHistoryProvider"];

    // The caller of a keyed agent cannot read the state of its providers, which may be as large as the history.
    private readonly string[] _keptKeys = caller.Own is not null
        ? HistoryKeysOf(agent)
        : [.. HistoryKeysOf(agent), .. (agent.GetService<ChatClientAgent>()?.AIContextProviders ?? []).SelectMany(provider => provider.StateKeys)];

    private SortedDictionary<string, JsonElement> _before = [];
    private JsonElement? _imported;

    public static string[] HistoryKeysOf(AIAgent agent) => [.. UsualHistoryKeys, .. agent.GetService<ChatHistoryProvider>()?.StateKeys ?? []];

    /// <summary>The members of a team have other ids in each process and scope.</summary>
    public static JsonElement Pack(JsonElement session, AIAgent agent) =>
        TeamSession.Is(session) ? JsonSerializer.SerializeToElement(TeamSession.Pack(session, TeamMembers.Of(agent))) : session;

    public static JsonElement Unpack(JsonElement session, AIAgent agent) =>
        TeamSession.Is(session) ? TeamSession.Unpack(session, TeamMembers.Of(agent).ByName) : session;

    /// <summary>The id of a team's approval request has that of its member.</summary>
    public static T ReplaceIds<T>(T content, JsonElement? session, AIAgent agent) => session is { } packed && TeamSession.Is(packed)
        ? TeamSession.ReplaceIds(JsonSerializer.SerializeToElement(content, ChatInput.Json), packed, TeamMembers.Of(agent).ByName)
            .Deserialize<T>(ChatInput.Json)!
        : content;

    public void ImportSession()
    {
        if (context.Session is null && caller.Session is { } session) context.Session = _imported = Unpack(session, agent);
    }

    /// <summary>Returns what was said in an imported session, for an agent that cannot continue it.</summary>
    public IEnumerable<ChatMessage> ReadImportedTexts() =>
        from key in UsualHistoryKeys
        from message in _imported?.Find("stateBag")?.Find(key)?.Find("messages")?.Deserialize<List<ChatMessage>>(ChatInput.Json) ?? []
        where message.Text != ""
        select new ChatMessage(message.Role, message.Text) { AuthorName = message.AuthorName };

    public void Begin(AgentSession session)
    {
        StateBags.Apply(caller.State, session.StateBag);
        _before = StateBags.Read(session.StateBag, _keptKeys);
    }

    /// <summary>Returns null if the caller needs nothing.</summary>
    /// <param name="own">What the call of the application's own agent has collected.</param>
    public RunOutcome? End(AgentSession session, RunOutcome? own)
    {
        var state = StateBags.Compare(_before, StateBags.Read(session.StateBag, _keptKeys));
        if (own is null) return state is null ? null : new RunOutcome { State = state };
        return own with { State = state, Session = caller.Session is not null && context.Session is { } saved ? Pack(saved, agent) : null };
    }
}
