namespace AgentNet;

/// <summary>The parts of the HTTP interface that an application maps.</summary>
[Flags]
public enum AgentNetRoutes
{
    /// <summary>No routes.</summary>
    None = 0,

    /// <summary>/v1, for clients, workers, webhooks, the command agentnet, and nodes that join by an address.</summary>
    Api = 1,

    /// <summary>/openapi/v1.json, which is public.</summary>
    OpenApi = 2,

    /// <summary>/mcp.</summary>
    Mcp = 4,

    /// <summary>/a2a and the agent cards. Needs <see cref="Api"/>, which serves large results.</summary>
    A2A = 8,

    /// <summary>/catalog and its files in /.well-known. Needs <see cref="Mcp"/> and <see cref="A2A"/>, which it lists.</summary>
    Catalog = 16,

    /// <summary>/metrics, for Prometheus.</summary>
    Metrics = 32,

    /// <summary>/health/live and /health/ready, which are public.</summary>
    Health = 64,

    /// <summary>All parts.</summary>
    All = Api | OpenApi | Mcp | A2A | Catalog | Metrics | Health,
}
