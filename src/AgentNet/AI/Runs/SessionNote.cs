using AgentNet.Messages;
using AgentNet.Tasks.Inputs;
using AgentNet.Tenants;
using Microsoft.Agents.AI;

namespace AgentNet.AI.Runs;

/// <summary>What the node notes in the state bag of a caller's session.</summary>
internal sealed record SessionNote
{
    private const string Key = StateBags.OwnPrefix + "session";

    /// <summary>The tenant and the mark of the person to whom the session belongs, or null.</summary>
    public string? Owner { get; init; }

    /// <summary>The last run that the session has taken in.</summary>
    public string? LastRun { get; init; }

    /// <summary>The hashes of the last request, and of the session as that has found it.</summary>
    public string[]? LastRequest { get; init; }

    /// <summary>The runs that it has not taken in yet, oldest first.</summary>
    public string[] Open { get; init; } = [];

    /// <summary>The hashes of the newest runs that it has taken in or given up, oldest first. A page may attach to these again.</summary>
    public string[] Closed { get; init; } = [];

    /// <summary>The number of all runs that it has closed, including those that it no longer lists.</summary>
    public int ClosedCount { get; init; }

    public string[] Untrusted { get; init; } = [];

    /// <summary>The hashes of the values of the state bag that the thread of a keyed agent has.</summary>
    public Dictionary<string, string>? Shared { get; init; }

    public static SessionNote Of(AgentSession? session) =>
        session?.StateBag.GetValue<SessionNote>(Key, ChatInput.Json) ?? new SessionNote();

    public static void Update(AgentSession? session, Func<SessionNote, SessionNote> change)
    {
        if (session is null) return;
        lock (session.StateBag) session.StateBag.SetValue(Key, change(Of(session)), ChatInput.Json);
    }

    /// <summary>Gives a session to the first person who uses it, and refuses all other callers from then on.</summary>
    public static void Claim(AgentSession? session, Tenant caller) => Update(session, note =>
    {
        var owner = caller.Person == "" || caller.Obstacle is not null ? null : $"{caller.Name} {caller.Mark}";
        if (note.Owner == owner) return note;

        // The person gets another thread, which has nothing yet.
        if (note.Owner is null) return note with { Owner = owner, Shared = null };
        throw owner is null
            ? new AgentNetException("person-required", "The session belongs to a user. Run it in their request, or inside CurrentPerson.Use.")
            : new AgentNetException(
                Problem.NotAllowed,
                "The session belongs to another user. Give each user their own, or create and run a shared one inside CurrentPerson.Suppress().");
    });
}
