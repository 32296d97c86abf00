namespace AgentNet.Joining;

/// <summary>A program of the network, with the names of its agents in order; none when they are not known.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record KnownService(string Name, string Version, IReadOnlyList<string> Agents);
