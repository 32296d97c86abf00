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

    /// <summary>Whether it is a new one, since that of the conversation does not fit the agent any more.</summary>
    public bool IsReplaced { get; private init; }

    /// <summary>Whether later messages were answered since this exchange began.</summary>
    private bool IsOvertaken { get; init; }

    /// <summary>Whether an agent can continue a session, as far as that shows without reading it.</summary>
    public static bool Fits(AIAgent agent, TeamMembers members, JsonElement? session) =>
        session is not { } stored || (IsTeam(agent) ? TeamSession.Fits(stored, members) : !TeamSession.Is(stored) || PassesOnToTeam(members));

    /// <summary>Whether the framework has refused the checkpoint of a team, for a reason that its shape does not show.</summary>
    public static bool IsRefusal(Exception error) =>
        error is InvalidDataException && error.Message.Contains("checkpoint is not compatible", StringComparison.Ordinal);

    /// <param name="paused">The exchanges that wait. A single agent gets them with each request instead.</param>
    /// <param name="isRefused">Whether the framework has refused the stored session.</param>
    public static async Task<StoredSession> OpenAsync(
        AIAgent agent, TeamMembers members, IReadOnlyList<ChatMessage> paused, bool isRefused, TaskContext context)
    {
        foreach (var workflow in members.Workflows) await workflow.ReleaseAsync(context);
        var stop = context.CancellationToken;
        if (!IsTeam(agent) || !AgentId.IsConversation(context.AgentId))
        {
            var own = await TryReadAsync(context.Session);
            return new StoredSession(agent, own ?? await agent.CreateSessionAsync(stop), team: null, context) { IsReplaced = own is null };
        }

        // The session decides which member begins, so a replay needs the same one.
        var known = isRefused || !Fits(agent, members, context.Session) ? null : context.Session;
        var waiting = paused.Count == 0 ? null : ExchangeNotes.OfWaiting(paused, await ExpandAsync(known));
        var now = new Beginning(context.History.LastOrDefault()?.TaskId, context.Session, waiting);
        var first = await context.Steps.PinAsync(Slots.TeamSessionStep, now);
        var session = await TryReadAsync(
            await ExpandAsync(first.Session) is { } packed && TeamSession.Is(packed) ? TeamSession.Unpack(packed, members.ByName) : first.Session);
        var missed = session is null ? [] : TeamSession.MissedOf(first.Session);
        if (first.Waiting is { } note) missed.Add(ExchangeNotes.ToMessage(note));
        return new StoredSession(agent, session ?? await agent.CreateSessionAsync(stop), members, context)
        {
            Missed = missed, IsOvertaken = first.After != now.After, IsReplaced = session is null,
        };

        async ValueTask<AgentSession?> TryReadAsync(JsonElement? stored)
        {
            if (stored is not { } json) return await agent.CreateSessionAsync(stop);
            if (isRefused || !Fits(agent, members, json)) return null;
            try
            {
                return await LoggedSession.ReadAsync(agent, json, context.Log, stop);
            }
            catch (JsonException)
            {
                return null;
            }
        }

        async ValueTask<JsonElement?> ExpandAsync(JsonElement? stored) =>
            stored is { } json && context.Log is { } log ? await log.ExpandAsync(json, stop) : stored;
    }

    /// <param name="input">The messages of this exchange, without the missed ones.</param>
    public async Task SaveAsync(IReadOnlyList<ChatMessage> input, string answer)
    {
        // Two sessions of a team cannot be merged.
        if (IsOvertaken && context.Session is { } newer)
        {
            var late = UnfinishedExchanges.MessagesOf(context.Exchange!);
            context.Session = TeamSession.AddMissed(newer, [.. input, ExchangeNotes.OfLate(late), .. ExchangeNotes.SplitByAuthor(answer, late)]);
            return;
        }

        var stop = context.CancellationToken;
        if (team is null)
        {
            context.Session = await LoggedSession.WriteAsync(agent, session, context.Log, stop);
            return;
        }

        var written = TeamSerializer.Of(agent)?.Write(session) ?? await agent.SerializeSessionAsync(session, cancellationToken: stop);
        context.Session = LoggedSession.Pack(TeamSession.Pack(written, team), context.Log);
    }

    /// <summary>A class of the program may use the session of a team inside it as its own.</summary>
    private static bool PassesOnToTeam(TeamMembers members) => members is { Shape: not "", Workflows.Count: > 0 };

    private static bool IsTeam(AIAgent agent) => agent.GetService<WorkflowAgentMetadata>() is not null;

    /// <param name="After">The task of the last turn before the exchange.</param>
    private sealed record Beginning(string? After, JsonElement? Session, string? Waiting);
}
