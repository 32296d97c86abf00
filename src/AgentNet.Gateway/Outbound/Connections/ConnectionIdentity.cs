namespace AgentNet.Gateway.Connections;

/// <summary>As whom the network calls a connected server.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum ConnectionIdentity
{
    /// <summary>All tasks share the key of the connection.</summary>
    Network,

    /// <summary>Each task uses the access token of its person.</summary>
    Person,
}
