using AgentNet.Messages;

namespace AgentNet.Registry;

/// <summary>A capability of the network.</summary>
/// <param name="Agents">The names of the agents that offer it.</param>
/// <param name="Score">How well it fits the search, up to 1.</param>
/// <param name="Why">An explanation of the score, for people.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record FoundCapability(Capability Capability, IReadOnlyList<string> Agents, double Score = 0, string Why = "");
