using System.Net;
using System.Text;
using AgentNet.Gateway.Connections;
using AgentNet.Gateway.Outbound.Connections;
using Microsoft.Extensions.Logging;
using ModelContextProtocol;
using ModelContextProtocol.Authentication;

namespace AgentNet.Gateway.Outbound.Accounts;

/// <summary>
/// Asks an MCP server for its OAuth provider, resource and scopes (RFC 9728). The first provider is stored and stays, so that a server that is taken over
/// cannot send the client's secret elsewhere. The MCP library does discovery only as part of a consent within one process.
/// </summary>
internal sealed class ServerDiscovery(string name, ConnectionOptions settings, OAuthHttp http, ProviderMetadata metadata, ConnectionStore store, ILogger logger)
{
    private const string WellKnown = "/.well-known/oauth-protected-resource";

    private Uri Server => settings.Url!;

    private string Origin => OriginOf(Server);

    /// <summary>Whether a resource is the server's address or lies above it, as that of a server with several paths does.</summary>
    public static bool Covers(string? resource, Uri server) =>
        Uri.TryCreate(resource, UriKind.Absolute, out var url)
        && OriginOf(url) == OriginOf(server)
        && $"{server.AbsolutePath}/".StartsWith($"{url.AbsolutePath.TrimEnd('/')}/", StringComparison.Ordinal);

    public static string OriginOf(Uri address) => address.GetLeftPart(UriPartial.Authority);

    public async Task<GrantDetails> DiscoverAsync(CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(OAuthHttp.RequestTimeout);
        var challenge = await ReadChallengeAsync(limit.Token);
        var resource = await ReadResourceAsync(challenge?.ResourceMetadata, limit.Token);
        var provider = await ChooseProviderAsync(resource.AuthorizationServers, cancellationToken);

        var scopes = challenge is { Scopes: [_, ..] needed } ? needed : BearerChallenge.ReadScopes(resource.ScopesSupported ?? []);
        var offered = (await metadata.ReadAsync(provider.Issuer, isConfigured: false)).ScopesSupported;

        // Alone, offline_access would replace the provider's default scopes.
        if (scopes.Length > 0 && offered.Contains("offline_access")) scopes = [.. scopes.Union(["offline_access"])];
        return new GrantDetails(resource.Resource, scopes) { Provider = provider };
    }

    private static ProtectedResourceMetadata? Parse(string json) =>
        JsonSerializer.Deserialize<ProtectedResourceMetadata>(json, McpJsonUtilities.DefaultOptions) is { } found
        && found is { Resource: not null } or { AuthorizationServers.Count: > 0 } ? found : null;

    private Task<BearerChallenge?> ReadChallengeAsync(CancellationToken cancellationToken) => http.SendAsync(Server.AbsoluteUri, async (client, url) =>
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, url);
        request.Headers.Accept.ParseAdd("application/json, text/event-stream");
        request.Content = new StringContent("""{"jsonrpc":"2.0","id":1,"method":"ping"}""", Encoding.UTF8, "application/json");
        using var response = await client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
        return response.StatusCode == HttpStatusCode.Unauthorized ? BearerChallenge.Of(response) : null;
    });

    private async Task<ProtectedResourceMetadata> ReadResourceAsync(string? named, CancellationToken cancellationToken)
    {
        string[] addresses = named is null ? [$"{Origin}{WellKnown}{Server.AbsolutePath.TrimEnd('/')}", $"{Origin}{WellKnown}"] : [named];
        foreach (var address in addresses.Distinct())
        {
            if (await metadata.FindDocumentAsync(address, Parse, cancellationToken) is not { } found) continue;

            // Otherwise a server could get tokens that are valid at another one.
            return Covers(found.Resource, Server) || (found.Resource is not null && found.Resource == settings.Resource) ? found : throw http.Fail(
                $"the metadata of the MCP server is for the resource '{OAuthError.Clean(found.Resource)}'",
                $"Correct {http.Section}:Url, or set Resource to that value if it is right.");
        }

        if (named is not null)
            throw http.Fail($"the MCP server names metadata at '{OAuthError.Clean(named)}', which has none", $"Set {http.Section}:Authority.");

        // A server of MCP's revision 2025-03-26 is its own provider.
        return new ProtectedResourceMetadata { Resource = Server.GetLeftPart(UriPartial.Path), AuthorizationServers = [Origin] };
    }

    private async Task<DiscoveredProvider> ChooseProviderAsync(IList<string>? issuers, CancellationToken cancellationToken)
    {
        if (issuers is not [{ } first, ..]) throw http.Fail("the metadata of the MCP server names no provider", $"Set {http.Section}:Authority.");

        // Another address or client is the operator's decision, and may have another provider.
        var row = $"provider-{TaskIds.Hash(Encoding.UTF8.GetBytes($"{name} {Server} {settings.ClientId}"))}";
        var stored = await store.FindAsync(row, cancellationToken);
        if (stored is null)
        {
            await store.AddAsync(row, JsonSerializer.SerializeToUtf8Bytes(await CheckProviderAsync(first)), cancellationToken);
            stored = await store.FindAsync(row, cancellationToken);
            logger.LogInformation("Connection {Name} has discovered the OAuth provider {Issuer}, and will accept no other.", name, OAuthError.Clean(first));
        }

        var provider = JsonSerializer.Deserialize<DiscoveredProvider>(stored)!;
        return issuers.Any(issuer => ProviderMetadata.IsSameIssuer(issuer, provider.Issuer)) ? provider : throw http.Fail(
            $"the MCP server now names '{OAuthError.Clean(first)}' instead of '{OAuthError.Clean(provider.Issuer)}'",
            $"If you trust the new provider, set {http.Section}:Authority to it.");
    }

    private async Task<DiscoveredProvider> CheckProviderAsync(string issuer)
    {
        var found = await metadata.ReadAsync(issuer, isConfigured: false);
        if (!found.CodeChallengeMethodsSupported.Contains("S256"))
            throw http.Fail("its metadata does not offer PKCE with S256, which MCP requires", $"To use it anyway, set {http.Section}:Authority.");

        http.Require(found.AuthorizationEndpoint);
        string?[] endpoints = string.IsNullOrEmpty(found.RevocationEndpoint) ? [found.TokenEndpoint] : [found.TokenEndpoint, found.RevocationEndpoint];
        return new DiscoveredProvider(issuer, [.. endpoints.Select(endpoint => OriginOf(http.Require(endpoint))).Distinct()]);
    }
}
