namespace AgentNet.Versions;

/// <summary>A version of a program with its nodes.</summary>
/// <param name="Nodes">The nodes that are up. It is empty while the first one joins, and while the last one leaves.</param>
internal sealed record RunningVersion(string Service, string Version, IReadOnlyList<string> Nodes);
