using AgentNet.Agents;

namespace AgentNet.Messages;

public sealed partial class Attempt
{
    /// <summary>The node whose resources the attempt uses.</summary>
    internal string ResourceNode => Host != "" ? Host : Node;

    /// <summary>Whether the attempt ended because its task has to wait: it sleeps, is held or was postponed.</summary>
    internal bool HasPaused => EndedAt > 0 && Outcome == TaskState.Pending && Problem?.Code is null or TaskPostponedException.Code or Problem.Held;

    /// <summary>Whether the attempt ended without a result, because its node died or its agent did not take it.</summary>
    internal bool IsLost => EndedAt > 0 && !HasPaused && (Outcome == TaskState.Pending || Problem?.Code == "max-crashes-exceeded");
}
