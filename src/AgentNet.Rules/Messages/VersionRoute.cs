namespace AgentNet.Messages;

public sealed partial class VersionRoute
{
    /// <summary>The problem of an attempt whose version does not have the agent or the capability.</summary>
    internal const string NotInVersion = "not-in-version";

    /// <summary>Returns the route of a conversation, which stays with the version of its last answer.</summary>
    internal VersionRoute Continue(ConversationTurn? last)
    {
        if (last is null) return this;

        var staysWithOther = OtherVersion != "" && last.Version == OtherVersion;
        var route = staysWithOther ? new VersionRoute(this) { Version = OtherVersion, Node = OtherNode } : Clone();

        // Conversations from before the rollout were not divided at random, so they would distort the comparison.
        if (last.Rollout != Rollout || last.Version != route.Version) route.Rollout = 0;
        route.IsLaterTurn = true;
        return route;
    }
}
