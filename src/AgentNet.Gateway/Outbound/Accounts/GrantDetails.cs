namespace AgentNet.Gateway.Outbound.Accounts;

/// <summary>What a consent was begun with. Its grant keeps this, so a refresh depends on nothing that the MCP server says later.</summary>
/// <param name="Scopes">The scopes that the person was asked for. They may have granted fewer.</param>
internal sealed record GrantDetails(string? Resource, string[] Scopes)
{
    /// <summary>Null if the settings name the provider.</summary>
    public DiscoveredProvider? Provider { get; init; }

    /// <summary>Null if the settings name the client.</summary>
    public RegisteredClient? Client { get; init; }

    /// <summary>The form in which the provider has accepted the client's secret.</summary>
    public SecretForm Form { get; init; }
}

/// <summary>An OAuth provider that an MCP server has named.</summary>
/// <param name="Origins">The schemes, hosts and ports that may get the client's secret and refresh tokens.</param>
internal sealed record DiscoveredProvider(string Issuer, string[] Origins);

/// <summary>A client that a node has registered at the provider.</summary>
/// <param name="Method">Its token_endpoint_auth_method.</param>
internal sealed record RegisteredClient(string Id, string? Secret, string Method);

/// <summary>Grants store the numbers.</summary>
internal enum SecretForm
{
    Header = 0,
    Body = 1,

    /// <summary>The MCP library for Python needs client_id in the body too, which Okta refuses.</summary>
    HeaderAndId = 2,
}
