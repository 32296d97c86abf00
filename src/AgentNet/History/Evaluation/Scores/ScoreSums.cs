namespace AgentNet.Scores;

/// <summary>The scores with one name that one version of a program has got for a capability.</summary>
/// <param name="Version">AgentNet:Version of the program, as its attempts record it.</param>
internal sealed record ScoreSums(string Capability, string Version, string Name, long Count, double Sum, double SumOfSquares);
