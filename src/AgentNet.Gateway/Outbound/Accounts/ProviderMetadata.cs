using System.Net;
using Duende.IdentityModel.Client;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;

namespace AgentNet.Gateway.Outbound.Accounts;

/// <summary>Reads and caches the metadata of a connection's OAuth provider, by RFC 8414 or OpenID discovery.</summary>
/// <param name="expectedIssuer">The issuer that the settings demand instead of the address of the metadata.</param>
internal sealed class ProviderMetadata(OAuthHttp http, string? expectedIssuer, TimeProvider clock)
{
    private static readonly TimeSpan CacheLifetime = TimeSpan.FromHours(1);

    private volatile Entry? _cached;

    /// <summary>Libraries differ in whether they end an address with a slash.</summary>
    public static bool IsSameIssuer(string? one, string other) => one?.TrimEnd('/') == other.TrimEnd('/');

    /// <param name="isConfigured">Whether the settings name the issuer. Its OpenID document may then have another one, as that of Entra ID does.</param>
    public async Task<OpenIdConnectConfiguration> ReadAsync(string issuer, bool isConfigured)
    {
        if (_cached is { } cached && cached.Issuer == issuer && clock.GetUtcNow() < cached.ExpiresAt) return cached.Metadata;

        var url = http.Require(issuer);
        var (origin, path) = (url.GetLeftPart(UriPartial.Authority), url.AbsolutePath.TrimEnd('/'));
        var openId = DiscoveryEndpoint.ParseUrl(issuer).Url;
        string[] inserted = [$"{origin}/.well-known/oauth-authorization-server{path}", $"{origin}/.well-known/openid-configuration{path}"];
        string[] addresses = isConfigured ? [openId, .. inserted] : [.. inserted, openId];
        using var limit = new CancellationTokenSource(OAuthHttp.RequestTimeout);
        foreach (var address in addresses.Distinct())
        {
            if (await FindDocumentAsync(address, Parse, limit.Token) is not { } metadata) continue;
            if (!(isConfigured && address == openId && expectedIssuer is null) && !IsSameIssuer(metadata.Issuer, expectedIssuer ?? issuer))
            {
                throw http.Fail(
                    $"the metadata of {origin}{path} names the issuer '{OAuthError.Clean(metadata.Issuer)}'",
                    $"If that is right, set {http.Section}:Issuer to it.");
            }

            _cached = new Entry(issuer, metadata, clock.GetUtcNow() + CacheLifetime);
            return metadata;
        }

        throw http.Fail($"{origin}{path} publishes no OAuth metadata", $"Set the right Authority, or AuthorizeUrl and TokenUrl, in {http.Section}.");
    }

    /// <summary>Returns null if the address has no such document. An outage throws, so that it is not mistaken for that.</summary>
    public async Task<T?> FindDocumentAsync<T>(string address, Func<string, T?> parse, CancellationToken cancellationToken)
        where T : class
    {
        using var response = await http.SendAsync(address, (client, url) => client.GetAsync(url, cancellationToken));
        if (response.StatusCode is >= HttpStatusCode.TooManyRequests or HttpStatusCode.RequestTimeout)
            throw http.Fail($"{OAuthError.Clean(address)} answers with HTTP {(int)response.StatusCode}");

        try
        {
            return response.IsSuccessStatusCode ? parse(await response.Content.ReadAsStringAsync(cancellationToken)) : null;
        }
        catch (Exception other) when (other is JsonException or ArgumentException or InvalidOperationException)
        {
            // Many websites answer every path with their start page.
            return null;
        }
    }

    private static OpenIdConnectConfiguration? Parse(string json) =>
        new OpenIdConnectConfiguration(json) is var metadata && (metadata.Issuer ?? metadata.TokenEndpoint) is not null ? metadata : null;

    private sealed record Entry(string Issuer, OpenIdConnectConfiguration Metadata, DateTimeOffset ExpiresAt);
}
