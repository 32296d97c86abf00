namespace AgentNet.Gateway.Connections;

/// <summary>The part of a request in which an OAuth provider expects the client's secret.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum ClientSecretPlace
{
    /// <summary>As the provider's metadata says.</summary>
    Auto,

    /// <summary>A Basic header (client_secret_basic).</summary>
    Header,

    /// <summary>The form in the body (client_secret_post).</summary>
    Body,
}
