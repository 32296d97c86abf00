namespace AgentNet.Registry;

/// <summary>The health of an agent or service as clients see it.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum Availability
{
    Healthy,

    Unhealthy,

    /// <summary>The agent runs, and has no health check.</summary>
    Unknown,

    Offline,
}
