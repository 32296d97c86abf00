namespace AgentNet.Versions;

/// <summary>A version of a program with its nodes.</summary>
/// <param name="Nodes">The nodes that are up, the oldest first. It is empty while the first one joins, and while the last one leaves.</param>
/// <param name="IsPreferred">Whether it gets the work that must move, unless a rollout decides. After a rollback, that is not the newest version.</param>
internal sealed record RunningVersion(string Service, string Version, IReadOnlyList<string> Nodes, bool IsPreferred = false);
