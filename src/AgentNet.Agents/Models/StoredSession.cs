using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;

namespace AgentNet.ReadyAgents.Models;

/// <summary>The session of a hosted agent, which its conversation keeps.</summary>
internal sealed class StoredSession(AIAgent agent, AgentSession session, TaskContext context)
{
    public AgentSession Session => session;

    /// <summary>Messages of the conversation that the session lacks.</summary>
    public IReadOnlyList<ChatMessage> Missed => [];

    public static async Task<StoredSession> OpenAsync(AIAgent agent, TeamMembers members, TaskContext context)
    {
        var stop = context.CancellationToken;
        var session = context.Session is { } kept ? await agent.DeserializeSessionAsync(kept, cancellationToken: stop) : await agent.CreateSessionAsync(stop);
        return new StoredSession(agent, session, context);
    }

    public Task KeepForReplayAsync() => Task.CompletedTask;

    public async Task SaveAsync(IReadOnlyList<ChatMessage> input, string answer) =>
        context.Session = await agent.SerializeSessionAsync(session, cancellationToken: context.CancellationToken);
}
