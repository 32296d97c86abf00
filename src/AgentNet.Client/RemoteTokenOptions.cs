namespace AgentNet;

/// <summary>The limits of a short token. A request with the token can narrow them, but not widen them.</summary>
public sealed class RemoteTokenOptions
{
    /// <summary>The tenant of the user, if the client has none.</summary>
    public string? Tenant { get; init; }

    /// <summary>All that agents may use for the user's tasks. An empty list allows nothing.</summary>
    public IReadOnlyList<string>? Only { get; init; }

    /// <summary>The limits of each task together with its sub-tasks.</summary>
    public RemoteBudget? Budget { get; init; }

    /// <summary>The roles whose questions the user can answer.</summary>
    public IReadOnlyList<string>? Roles { get; init; }

    /// <summary>How long the token is valid; 15 minutes by default.</summary>
    public TimeSpan? Lifetime { get; init; }
}
