namespace AgentNet.Audit;

/// <summary>Selects rows of the audit log. Empty fields select all.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record FindAudit
{
    /// <summary>An action such as "agents.pause", or "agents" for all that begin with "agents.".</summary>
    public string Action { get; init; } = "";

    public string Target { get; init; } = "";

    public string Outcome { get; init; } = "";

    public string Client { get; init; } = "";

    public string Tenant { get; init; } = "";

    public DateTimeOffset? Since { get; init; }

    public DateTimeOffset? Until { get; init; }

    /// <summary>Selects rows with a smaller number, for the next page.</summary>
    public long? BeforeNumber { get; init; }

    public int Limit { get; init; } = 100;
}
