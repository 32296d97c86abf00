namespace AgentNet.People;

/// <summary>The limits of a short token. A request with the token can narrow them, but not widen them.</summary>
public sealed class PersonTokenOptions
{
    /// <summary>All that agents may use for the user's tasks: names of capabilities, or of an agent's own functions. An empty list allows nothing.</summary>
    public IReadOnlyList<string>? Only { get; init; }

    /// <summary>The limits of each task together with its sub-tasks.</summary>
    public BudgetLimits? Budget { get; init; }

    /// <summary>The roles whose questions the user can answer.</summary>
    public IReadOnlyList<string>? Roles { get; init; }

    /// <summary>How long the token is valid: 15 minutes by default, and at most Gateway:MaxTokenLifetime.</summary>
    public TimeSpan? Lifetime { get; init; }
}
