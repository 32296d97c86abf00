namespace AgentNet.Gateway.Connections;

/// <summary>An entry of the section "Connections": an MCP server or A2A agent whose tools the cluster may use. The name of the entry is that of the connection.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ConnectionOptions
{
    public const string Section = "Connections";

    /// <summary>The address of the server. A setting is needed only for a server that requires a key; others are added with `agentnet connect`.</summary>
    public Uri? Url { get; set; }

    /// <summary>The key of the server, sent as "Authorization: Bearer KEY".</summary>
    public string? Key { get; set; }

    /// <summary>As whom the tools are called. With person, each task uses the OAuth token of its user, and the key only lists the tools.</summary>
    public ConnectionIdentity As { get; set; }

    /// <summary>The OAuth provider at which users consent, such as https://login.example.com. Without it, the MCP server names its provider.</summary>
    public Uri? Authority { get; set; }

    /// <summary>The issuer that the provider's metadata names, if that is not the address at which it is published.</summary>
    public Uri? Issuer { get; set; }

    /// <summary>The page at which users consent, instead of the one in the provider's metadata. It may have parameters.</summary>
    public Uri? AuthorizeUrl { get; set; }

    /// <summary>The token endpoint of a provider that publishes no metadata.</summary>
    public Uri? TokenUrl { get; set; }

    /// <summary>The id of this application at the provider. Without it, the node registers a client there.</summary>
    public string? ClientId { get; set; }

    /// <summary>The secret of this application at the provider, if it has one.</summary>
    public string? ClientSecret { get; set; }

    /// <summary>The part of a request that has the secret. With auto, the node follows the provider's metadata.</summary>
    public ClientSecretPlace ClientSecretIn { get; set; }

    /// <summary>The scopes to which users consent, instead of the MCP server's. Most providers issue refresh tokens only with offline_access.</summary>
    public string[] Scopes { get; set; } = [];

    /// <summary>The server for which tokens are requested (RFC 8707), instead of the Url. Write none for a provider that refuses this parameter.</summary>
    public string? Resource { get; set; }

    /// <summary>The public address to which the provider returns: the prefix of MapAgentAccounts, then /NAME/callback.</summary>
    public Uri? RedirectUrl { get; set; }

    /// <summary>The id of a user whose token lists the tools, for a server that shows them only after a sign-in.</summary>
    public string? ListAs { get; set; }

    /// <summary>The tenant of the user in <see cref="ListAs"/>.</summary>
    public string? ListAsTenant { get; set; }

    /// <summary>The program to start instead of calling an address. It speaks MCP over its standard input and output, and only settings can name it.</summary>
    public string? Command { get; set; }

    /// <summary>The arguments of <see cref="Command"/>.</summary>
    public string[] Arguments { get; set; } = [];

    /// <summary>Whether its tools read what outsiders can write, such as mail. Their callers are then marked. Set it on all nodes.</summary>
    public bool Untrusted { get; set; }
}
