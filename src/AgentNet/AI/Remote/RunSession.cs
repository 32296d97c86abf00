using AgentNet.Agents;
using AgentNet.AI.Runs;
using Microsoft.Agents.AI;

namespace AgentNet.AI.Remote;

/// <summary>
/// The session of a <see cref="NetworkAgent"/>, which is the random name of a conversation. A task creates another one in each replay, so the first
/// run is recognized without the name, and the session then takes the name that this run has used.
/// </summary>
internal sealed class RunSession(AgentSessionStateBag state) : AgentSession(state)
{
    private const string Conversation = "conversation";
    private const string NewInTask = "newInTask";
    private const string Imported = StateBags.OwnPrefix + "imported";

    public static string[] OwnKeys { get; } = [Conversation, NewInTask];

    public static RunSession Create(TaskContext? caller)
    {
        var session = new RunSession(new AgentSessionStateBag());
        var suffix = caller is not null && AgentId.IsConversation(caller.AgentId) ? ConversationClient.MemberSuffixOf(caller.Request.Agent) : "";
        session.StateBag.SetValue(Conversation, $"{Guid.CreateVersion7():n}{suffix}");
        if (caller is not null) session.StateBag.SetValue(NewInTask, FirstIdOf(caller));
        return session;
    }

    /// <summary>Whether a local agent has stored this session.</summary>
    public static bool IsForeign(JsonElement stored) => stored.ValueKind == JsonValueKind.Object
        && !stored.TryGetProperty(Conversation, out _) && stored.TryGetProperty("stateBag", out _);

    /// <summary>Returns a session whose first run begins a thread with that of a local agent.</summary>
    public static RunSession Import(JsonElement stored, TaskContext? caller)
    {
        var session = Create(caller);
        var foreign = new RunSession(AgentSessionStateBag.Deserialize(stored.GetProperty("stateBag")));
        StateBags.Share(foreign.StateBag, session.StateBag, OwnKeys);
        SessionNote.Update(session, note => note with { Owner = SessionNote.Of(foreign).Owner });
        session.StateBag.SetValue(Imported, stored.GetRawText());
        return session;
    }

    public static JsonElement? FindImport(AgentSession? session) => session?.StateBag.GetValue<string>(Imported) is { } json ? JsonElement.Parse(json) : null;

    public static void EndImport(AgentSession? session) => session?.StateBag.TryRemoveValue(Imported);

    public static string? ConversationOf(AgentSession? session) => session?.StateBag.GetValue<string>(Conversation);

    /// <summary>Whether this task has created the session, and no run with it has completed.</summary>
    public static bool IsNew(AgentSession? session, TaskContext? caller) =>
        caller is not null && session?.StateBag.GetValue<string>(NewInTask) == FirstIdOf(caller);

    /// <param name="agentId">The conversation of the first run, perhaps with its tenant and the mark of its person.</param>
    public static void Continue(AgentSession session, string agentId)
    {
        session.StateBag.SetValue(Conversation, agentId[(agentId.AsSpan().LastIndexOfAny("@~:") + 1)..]);
        session.StateBag.TryRemoveValue(NewInTask);
    }

    /// <summary>A retry continues the history of its failed task.</summary>
    private static string FirstIdOf(TaskContext caller) => caller.Request.RetryOf.LastOrDefault() ?? caller.TaskId;
}
