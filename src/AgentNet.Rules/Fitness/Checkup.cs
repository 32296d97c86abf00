using AgentNet.Messages;

namespace AgentNet.Fitness;

/// <summary>What a node has measured of itself during about a second.</summary>
/// <param name="IsLate">Whether the node was too slow to answer other nodes in time.</param>
internal sealed record Checkup(TimeSpan Duration, Symptom Symptom = Symptom.None, string Detail = "", bool IsLate = false);
