using AgentNet.Gateway.Connections;

namespace AgentNet.Gateway.Outbound.Accounts;

/// <summary>Checks the settings of a connection that people use with their own accounts.</summary>
internal static class OAuthSettings
{
    public static bool IsEncrypted(Uri address) => address.IsAbsoluteUri && address is { Scheme: "https" } or { Scheme: "http", IsLoopback: true };

    /// <param name="hasSource">Whether the application supplies tokens itself.</param>
    /// <exception cref="AgentNetException">The settings are incomplete or unsafe.</exception>
    public static void Check(string name, ConnectionOptions settings, AgentNetOptions node, bool hasSource)
    {
        if (FindProblem(name, settings, node, hasSource) is { } problem)
            throw new AgentNetException("invalid-setting", $"{ConnectionOptions.Section}:{name} {problem}");
    }

    private static string? FindProblem(string name, ConnectionOptions settings, AgentNetOptions node, bool hasSource)
    {
        Uri[] addresses = [.. new[] { settings.Authority, settings.AuthorizeUrl, settings.TokenUrl, settings.RedirectUrl }.OfType<Uri>()];
        var hasOAuth = addresses.Length > 0 || (settings.ClientId ?? settings.ClientSecret) is not null;
        if (settings.As != ConnectionIdentity.Person)
            return hasOAuth || settings.ListAs is not null ? "has settings for the accounts of people. Set As=person, or remove them." : null;

        if (settings.Command is not null) return "cannot have both As=person and a Command, since all people would share the program. Set a Url.";
        if (addresses.Append(settings.Url).FirstOrDefault(address => address is not null && !IsEncrypted(address)) is { } plain)
            return $"would send tokens or codes to '{plain}' without encryption. Use HTTPS.";
        if (!hasOAuth) return hasSource ? null : "has no source of tokens. Set Authority, ClientId and RedirectUrl, or add an IAccessTokenSource.";
        if (string.IsNullOrEmpty(settings.ClientId)) return "needs the ClientId that the OAuth provider has given this application.";
        if (settings.Authority is null && (settings.AuthorizeUrl is null || settings.TokenUrl is null)) return "needs Authority, or AuthorizeUrl and TokenUrl.";

        // With an address for each connection, one provider cannot get the code of another.
        var path = $"/{Uri.EscapeDataString(name)}/callback";
        if (settings.RedirectUrl?.AbsolutePath.EndsWith(path, StringComparison.OrdinalIgnoreCase) != true)
            return $"needs a RedirectUrl below the prefix of MapAgentAccounts, such as https://shop.example.com/accounts{path}.";

        return node.Seal.Keys.Length == 0 ? "stores tokens, which needs encryption. Set AgentNet:Seal:Keys:0 to the output of: openssl rand -base64 32" : null;
    }
}
