namespace AgentNet.People;

/// <summary>The token that a task needs.</summary>
/// <param name="Connection">The name of the connection.</param>
/// <param name="Tenant">The tenant of the user; empty if there is none.</param>
public sealed record AccessTokenRequest(string Connection, string Tenant, string Person)
{
    /// <summary>A token that the server has just refused, so that another one is needed.</summary>
    public string? Rejected { get; init; }

    /// <summary>Leaves out the token, since a request may be logged.</summary>
    public override string ToString() => $"{Connection} for {Person}";
}
