using System.Buffers.Text;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using AgentNet.Gateway.Connections;
using Duende.IdentityModel.Client;

namespace AgentNet.Gateway.Outbound.Accounts;

/// <summary>Speaks OAuth with the provider of one connection: the authorization code flow with PKCE, refresh and revocation.</summary>
internal sealed class OAuthClient(string name, ConnectionOptions settings)
{
    public static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(20);

    // All people share this client, so it keeps no cookies. A redirect would pass on secrets.
    private static readonly HttpClient Http =
        new(new SocketsHttpHandler { UseCookies = false, AllowAutoRedirect = false, PooledConnectionLifetime = TimeSpan.FromMinutes(5) })
        {
            Timeout = RequestTimeout,
            MaxResponseContentBufferSize = 1 << 20,
        };

    // Entra ID and Google have endpoints on other paths or hosts. The node never reads a token, so it needs neither issuer nor keys.
    private readonly DiscoveryCache? _discovery = settings.Authority is null ? null : new(
        settings.Authority.OriginalString, () => Http, new DiscoveryPolicy { ValidateEndpoints = false, ValidateIssuerName = false, RequireKeySet = false });

    public string Name => name;

    public Uri RedirectUrl => settings.RedirectUrl!;

    /// <summary>What a person consents to. Tokens from other settings are not used, since they would go to another server or lack a scope.</summary>
    public string Terms { get; } =
        $"{settings.Url} {settings.Authority} {settings.TokenUrl} {settings.ClientId} {settings.Resource} {string.Join(' ', settings.Scopes.Order())}";

    public async Task<string> CreateAuthorizeUrlAsync(string state, string verifier)
    {
        var address = settings.AuthorizeUrl?.OriginalString ?? Require((await DiscoverAsync())!.AuthorizeEndpoint);
        return new RequestUrl(address).CreateAuthorizeUrl(
            settings.ClientId!,
            responseType: "code",
            scope: string.Join(' ', settings.Scopes),
            redirectUri: RedirectUrl.OriginalString,
            state: state,
            codeChallenge: Base64Url.EncodeToString(SHA256.HashData(Encoding.ASCII.GetBytes(verifier))),
            codeChallengeMethod: "S256",
            extra: settings.Resource is null ? null : new Parameters { { "resource", settings.Resource } });
    }

    /// <summary>Returns null if the provider refuses the code.</summary>
    public async Task<TokenResponse?> RedeemAsync(string code, string verifier)
    {
        using var request = new AuthorizationCodeTokenRequest { Code = code, CodeVerifier = verifier, RedirectUri = RedirectUrl.OriginalString };
        if (settings.Resource is { } resource) request.Resource.Add(resource);
        var response = await Http.RequestAuthorizationCodeTokenAsync(Complete(request, await FindTokenUrlAsync()));
        return Check(response) ?? (ErrorOf(response) == "invalid_grant" ? null : throw Fail(response));
    }

    /// <summary>Returns null if the refresh token was revoked or has expired.</summary>
    public async Task<TokenResponse?> RefreshAsync(string refreshToken)
    {
        using var request = new RefreshTokenRequest { RefreshToken = refreshToken };
        if (settings.Resource is { } resource) request.Resource.Add(resource);
        return Check(await Http.RequestRefreshTokenAsync(Complete(request, await FindTokenUrlAsync())));
    }

    /// <summary>Does nothing if the provider names no endpoint for it.</summary>
    public async Task RevokeAsync(string token)
    {
        if ((await DiscoverAsync())?.RevocationEndpoint is not { } address) return;

        using var request = new TokenRevocationRequest { Token = token };
        if (await Http.RevokeTokenAsync(Complete(request, Require(address))) is { IsError: true } failed) throw Fail(failed);
    }

    private static string? ErrorOf(ProtocolResponse response) =>
        response.Json is { ValueKind: JsonValueKind.Object } json && json.TryGetProperty("error", out var error) ? $"{error}" : null;

    private T Complete<T>(T request, string address)
        where T : ProtocolRequest
    {
        request.Address = address;
        request.ClientId = settings.ClientId!;
        request.ClientSecret = settings.ClientSecret;
        request.ClientCredentialStyle = settings.ClientSecret is null ? ClientCredentialStyle.PostBody : ClientCredentialStyle.AuthorizationHeader;
        return request;
    }

    /// <summary>Providers have many codes for a grant that has ended. An outage or a wrong secret must not cost all people their tokens.</summary>
    private TokenResponse? Check(TokenResponse response) => ErrorOf(response) switch
    {
        null when response is { IsError: false, Json.ValueKind: JsonValueKind.Object, AccessToken.Length: > 0 } => response,
        null or "invalid_client" or "incorrect_client_credentials" or "temporarily_unavailable" or "server_error" => throw Fail(response),
        _ => response.HttpStatusCode >= HttpStatusCode.TooManyRequests ? throw Fail(response) : null,
    };

    private async Task<string> FindTokenUrlAsync() => settings.TokenUrl?.OriginalString ?? Require((await DiscoverAsync())!.TokenEndpoint);

    private async Task<DiscoveryDocumentResponse?> DiscoverAsync()
    {
        var document = _discovery is null ? null : await _discovery.GetAsync();
        return document is { IsError: true } ? throw Fail(document.Error) : document;
    }

    private string Require(string? endpoint) => Uri.TryCreate(endpoint, UriKind.Absolute, out var address) && OAuthSettings.IsEncrypted(address)
        ? endpoint
        : throw Fail("its discovery document lacks an endpoint with HTTPS");

    /// <summary>Leaves out the body of the answer, which may contain a token.</summary>
    private HttpRequestException Fail(ProtocolResponse response) =>
        Fail(response.HttpResponse is null ? response.Error : $"HTTP {(int)response.HttpStatusCode} {ErrorOf(response)}".TrimEnd());

    private HttpRequestException Fail(string? reason) =>
        new($"The OAuth provider of '{name}' has failed: {reason?.TrimEnd('.')}. If that lasts, check {ConnectionOptions.Section}:{name}.");
}
