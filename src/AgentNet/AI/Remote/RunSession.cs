using AgentNet.Agents;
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

    public static RunSession Create(TaskContext? caller)
    {
        var session = new RunSession(new AgentSessionStateBag());
        var suffix = caller is not null && AgentId.IsConversation(caller.AgentId) ? ConversationClient.MemberSuffixOf(caller.Request.Agent) : "";
        session.StateBag.SetValue(Conversation, $"{Guid.CreateVersion7():n}{suffix}");
        if (caller is not null) session.StateBag.SetValue(NewInTask, FirstIdOf(caller));
        return session;
    }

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
