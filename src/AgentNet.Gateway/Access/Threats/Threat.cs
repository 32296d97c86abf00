namespace AgentNet.Gateway.Access.Threats;

/// <summary>Unusual behaviour of one caller.</summary>
/// <param name="Evidence">The counts, as text for the log.</param>
internal sealed record Threat(string Kind, string Evidence)
{
    public const string Refusals = "refusals";
    public const string Surge = "surge";
}
