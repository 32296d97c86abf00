using AgentNet.Gateway.Connections;

namespace AgentNet.Gateway.Outbound.Accounts;

/// <summary>Checks the settings of a connection that people use with their own accounts.</summary>
internal static class OAuthSettings
{
    public static bool IsEncrypted(Uri address) => address.IsAbsoluteUri && address is { Scheme: "https" } or { Scheme: "http", IsLoopback: true };

    /// <summary>Whether the MCP server names the provider, instead of the settings.</summary>
    public static bool IsDiscovered(ConnectionOptions settings) => settings is { Authority: null, TokenUrl: null };

    /// <param name="hasSource">Whether the application supplies tokens itself.</param>
    /// <exception cref="AgentNetException">The settings are incomplete or unsafe.</exception>
    public static void Check(string name, ConnectionOptions settings, AgentNetOptions node, bool hasSource)
    {
        if (FindProblem(name, settings, node, hasSource) is { } problem)
            throw new AgentNetException("invalid-setting", $"{ConnectionOptions.Section}:{name} {problem}");
    }

    private static string? FindProblem(string name, ConnectionOptions settings, AgentNetOptions node, bool hasSource)
    {
        Uri[] addresses = [.. new[] { settings.Authority, settings.Issuer, settings.AuthorizeUrl, settings.TokenUrl, settings.RedirectUrl }.OfType<Uri>()];
        var hasOAuth = addresses.Length > 0 || (settings.ClientId ?? settings.ClientSecret) is not null;
        if (settings.As != ConnectionIdentity.Person)
            return hasOAuth || settings.ListAs is not null ? "has settings for the accounts of users. Set As=person, or remove them." : null;

        if (settings.Command is not null) return "cannot have both As=person and a Command, since all users would share the program. Set a Url.";
        if (addresses.Append(settings.Url).FirstOrDefault(address => address is not null && !IsEncrypted(address)) is { } plain)
            return $"would send tokens or codes to '{plain}' without encryption. Use HTTPS.";
        if (!hasOAuth) return hasSource ? null : "has no source of tokens. Set the RedirectUrl for OAuth, or add an IAccessTokenSource.";
        if (settings is { Authority: null } and ({ TokenUrl: null, Url: null } or { TokenUrl: not null, AuthorizeUrl: null }))
            return "needs Authority, or AuthorizeUrl and TokenUrl. With the Url of an MCP server, leave out all three.";

        // Without a ClientId, the node registers a client at an address from the provider's metadata.
        if (settings is { ClientId: "" } or { ClientId: null, ClientSecret: not null } or { ClientId: null, Authority: null, TokenUrl: not null })
            return "needs the ClientId that the OAuth provider has given this application.";

        // With an address for each connection, one provider cannot get the code of another.
        var path = $"/{Uri.EscapeDataString(name)}/callback";
        if (settings.RedirectUrl?.AbsolutePath.EndsWith(path, StringComparison.OrdinalIgnoreCase) != true)
            return $"needs a RedirectUrl below the prefix of MapAgentAccounts, such as https://shop.example.com/accounts{path}.";

        return node.Seal.Keys.Length == 0 ? "stores tokens, which needs encryption. Set AgentNet:Seal:Keys:0 to the output of: openssl rand -base64 32" : null;
    }
}
