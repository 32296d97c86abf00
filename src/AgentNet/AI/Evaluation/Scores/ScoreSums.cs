namespace AgentNet.AI.Evaluation.Scores;

/// <summary>The scores with one name that one version of a program has got for a capability.</summary>
/// <param name="Version">AgentNet:Version of the program, as its attempts record it.</param>
internal sealed record ScoreSums(string Capability, string Version, string Name, long Count, double Sum, double SumOfSquares)
{
    /// <summary>Empty for the tasks without a tenant, and for the sum of all.</summary>
    public string Tenant { get; init; } = "";
}
