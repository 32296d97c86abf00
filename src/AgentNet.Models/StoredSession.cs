using System.Text.Json;
using AgentNet.Agents;
using AgentNet.AI.Exchanges;
using AgentNet.AI.Requests;
using AgentNet.Durable.Recording;
using AgentNet.Durable.Warnings;
using AgentNet.Exchanges;
using AgentNet.Models.Teams;
using Microsoft.Agents.AI;
using Microsoft.Agents.AI.Workflows;
using Microsoft.Extensions.AI;

namespace AgentNet.Models;

/// <summary>The session of a hosted agent, which its conversation keeps.</summary>
/// <param name="team">Null for a single agent.</param>
internal sealed class StoredSession(AIAgent agent, AgentSession session, TeamMembers? team, TaskContext context)
{
    public AgentSession Session => session;

    /// <summary>Messages of the conversation that the session lacks.</summary>
    public IReadOnlyList<ChatMessage> Missed { get; private init; } = [];

    /// <summary>Whether later messages were answered since this exchange began.</summary>
    private bool IsOvertaken { get; init; }

    /// <summary>Whether an earlier attempt has begun this exchange, and may have done a part of its work.</summary>
    private bool IsResumed { get; init; }

    /// <param name="paused">The exchanges that wait. A single agent gets them with each request instead.</param>
    public static async Task<StoredSession> OpenAsync(AIAgent agent, TeamMembers members, IReadOnlyList<ChatMessage> paused, TaskContext context)
    {
        foreach (var workflow in members.Workflows) await workflow.ReleaseAsync();
        if (agent.GetService<WorkflowAgentMetadata>() is null || !AgentId.IsConversation(context.AgentId))
            return new StoredSession(agent, await ReadAsync(context.Session), team: null, context);

        // The session decides which member begins, so a replay needs the same one.
        var waiting = paused.Count == 0 ? null : ExchangeNotes.OfWaiting(paused, await ExpandAsync(context.Session));
        var now = new Beginning(context.History.LastOrDefault()?.TaskId, context.Session, waiting);
        var isResumed = true;
        var first = await context.Steps.FindOrRunAsync(Slots.TeamSessionStep, () =>
        {
            isResumed = false;
            return Task.FromResult(now);
        });
        var session = await ReadAsync(await ExpandAsync(first.Session) is { } packed ? TeamSession.Unpack(packed, members.ByName) : null);
        var missed = TeamSession.MissedOf(first.Session);
        if (first.Waiting is { } note) missed.Add(ExchangeNotes.ToMessage(note));
        return new StoredSession(agent, session, members, context) { Missed = missed, IsOvertaken = first.After != now.After, IsResumed = isResumed };

        ValueTask<AgentSession> ReadAsync(JsonElement? stored) => stored is { } json
            ? LoggedSession.ReadAsync(agent, json, context.Log, context.CancellationToken)
            : agent.CreateSessionAsync(context.CancellationToken);

        async ValueTask<JsonElement?> ExpandAsync(JsonElement? stored) =>
            stored is { } json && context.Log is { } log ? await log.ExpandAsync(json, context.CancellationToken) : stored;
    }

    /// <summary>Awaits an answer. If the framework refuses the checkpoint of the session, a new exchange fails for good, and an open one is held.</summary>
    public async Task<T> CheckFitAsync<T>(Task<T> answer)
    {
        try
        {
            return await answer;
        }
        catch (InvalidDataException error) when (team is not null && error.Message.Contains("checkpoint is not compatible", StringComparison.Ordinal))
        {
            // The framework leaves this run open, which would block the other conversations.
            if (team.Workflows is [var workflow, ..]) workflow.NoteRunOf(context);
            if (IsResumed)
            {
                context.TaskHistory.HoldFor(CodeWarnings.StoredDataMismatch(context.Capability, "session", "the team has other members, ids or edges"));
                await context.TaskHistory.HaltIfEndedAsync();
            }

            throw new PermanentTaskException(
                "team-changed", "The conversation began with a team that had other members, ids or edges. Begin a new one, or restore that team.", error);
        }
    }

    /// <param name="input">The messages of this exchange, without the missed ones.</param>
    public async Task SaveAsync(IReadOnlyList<ChatMessage> input, string answer)
    {
        // Two sessions of a team cannot be merged.
        if (IsOvertaken && context.Session is { } newer)
        {
            var calls = ExchangeNotes.OfLate(UnfinishedExchanges.MessagesOf(context.Exchange!));
            context.Session = TeamSession.AddMissed(newer, [.. input, calls, new ChatMessage(ChatRole.Assistant, answer == "" ? "[Done.]" : answer)]);
            return;
        }

        var stop = context.CancellationToken;
        context.Session = team is null
            ? await LoggedSession.WriteAsync(agent, session, context.Log, stop)
            : LoggedSession.Pack(TeamSession.Pack(await agent.SerializeSessionAsync(session, cancellationToken: stop), team.ByName), context.Log);
    }

    /// <param name="After">The task of the last turn before the exchange.</param>
    private sealed record Beginning(string? After, JsonElement? Session, string? Waiting);
}
