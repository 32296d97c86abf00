using System.Diagnostics;
using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Wire;

namespace AgentNet.Agents.Running;

/// <summary>Carries attempts from their agents to nodes with another version, together with their conversations, which may exceed a frame.</summary>
internal sealed class HandOvers
{
    // The coordinator repeats an attempt of which a part was lost.
    private static readonly TimeSpan PartTimeout = TimeSpan.FromSeconds(30);

    private readonly Dictionary<AttemptId, (List<ConversationTurn> Turns, long BeganAt)> _incomplete = [];

    /// <summary>Sends an attempt to the node of its route.</summary>
    public static void Send(ActorSystem system, RunAttempt run, IReadOnlyList<ConversationTurn> history)
    {
        var route = run.Route.Continue(history.Count == 0 ? null : history[^1]);
        if (Cluster.Get(system).State.Members.FirstOrDefault(member => NodeId.Of(member.UniqueAddress) == route.Node) is not { } node) return;

        var (routed, target, sent) = (new RunAttempt(run) { Route = route }, system.ActorOn(node, "attempts"), 0);
        foreach (var turns in Frame.Divide(history).DefaultIfEmpty([]))
        {
            target.Tell(new HandOverAttempt { Run = routed, Turns = { turns }, FirstTurn = sent, TurnCount = history.Count });
            sent += turns.Count;
        }
    }

    /// <summary>Returns the conversation of an attempt, or null while parts of it are missing.</summary>
    public List<ConversationTurn>? Receive(HandOverAttempt part)
    {
        var id = part.Run.Attempt;
        if (!_incomplete.Remove(id, out var received) || part.FirstTurn == 0) received = ([], Stopwatch.GetTimestamp());
        if (received.Turns.Count != part.FirstTurn) return null;

        received.Turns.AddRange(part.Turns);
        if (received.Turns.Count == part.TurnCount) return received.Turns;

        _incomplete[id] = received;
        return null;
    }

    public void ForgetIncomplete()
    {
        foreach (var (id, received) in _incomplete)
            if (Stopwatch.GetElapsedTime(received.BeganAt) > PartTimeout) _incomplete.Remove(id);
    }
}
