using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using AgentNet.Common.Compatibility;
using AgentNet.Gateway.Connections;
using Duende.IdentityModel.Client;
using Microsoft.Extensions.Logging;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;

namespace AgentNet.Gateway.Outbound.Accounts;

/// <summary>Speaks OAuth with the provider of one connection: the authorization code flow with PKCE, refresh and revocation.</summary>
internal sealed class OAuthClient
{
    private readonly ConnectionOptions _settings;
    private readonly ILogger _logger;
    private readonly OAuthHttp _http;
    private readonly ProviderMetadata _metadata;
    private readonly ServerDiscovery _discovery;
    private readonly ClientRegistration _registration;
    private readonly string? _defaultResource;
    private int _hasWarned;

    public OAuthClient(
        string name, ConnectionOptions settings, AgentNetOptions node, ConnectionStore store, PrivateNetworkGuard guard, TimeProvider clock, ILogger logger)
    {
        Name = name;
        _settings = settings;
        _logger = logger;
        _http = new OAuthHttp(name, settings, guard);
        _metadata = new ProviderMetadata(_http, settings.Issuer?.OriginalString, clock);
        _discovery = new ServerDiscovery(name, settings, _http, _metadata, store, logger);
        _registration = new ClientRegistration(_http, RedirectUrl, clock);
        _defaultResource = node.Has(Change.OAuthNamesResource) || settings.ClientId is null
            ? settings.Url?.GetLeftPart(UriPartial.Path)
            : null;
        Configured = new GrantDetails(SendsNoResource ? null : settings.Resource, [.. settings.Scopes.SelectMany(SplitScopes)]);
        var scopes = string.Join(' ', settings.Scopes.Order());
        Terms = $"{settings.Url} {settings.Authority} {settings.TokenUrl} {settings.ClientId} {Configured.Resource} {scopes}";
    }

    public string Name { get; }

    public Uri RedirectUrl => _settings.RedirectUrl!;

    /// <summary>What a person consents to. Tokens from other settings are not used, since they would go to another server or lack a scope.</summary>
    public string Terms { get; }

    /// <summary>The details that the settings name. They apply to the consents and grants of release 0.3, which stored none.</summary>
    public GrantDetails Configured { get; }

    /// <summary>Whether the settings leave the provider or the client open.</summary>
    public bool NeedsDetails => OAuthSettings.IsDiscovered(_settings) || _settings.ClientId is null;

    private bool SendsNoResource => string.Equals(_settings.Resource, "none", StringComparison.OrdinalIgnoreCase);

    /// <param name="moreScopes">The scopes that the server has demanded of this person.</param>
    public async Task<GrantDetails> PrepareConsentAsync(IEnumerable<string> moreScopes, CancellationToken cancellationToken)
    {
        var found = OAuthSettings.IsDiscovered(_settings) ? await _discovery.DiscoverAsync(cancellationToken) : new GrantDetails(_defaultResource, []);
        var details = found with
        {
            Resource = SendsNoResource ? null : _settings.Resource ?? found.Resource,
            Scopes = [.. (Configured.Scopes.Length > 0 ? Configured : found).Scopes.Union(moreScopes)],
        };
        return _settings.ClientId is null ? details with { Client = await _registration.GetAsync(await ReadMetadataAsync(details), details.Scopes) } : details;
    }

    public async Task<string> CreateAuthorizeUrlAsync(GrantDetails details, string state, string verifier) =>
        new RequestUrl(await FindAuthorizeUrlAsync(details)).CreateAuthorizeUrl(
            details.Client?.Id ?? _settings.ClientId!,
            responseType: "code",
            scope: string.Join(' ', details.Scopes),
            redirectUri: RedirectUrl.OriginalString,
            state: state,
            codeChallenge: Base64Url.EncodeToString(SHA256.HashData(Encoding.ASCII.GetBytes(verifier))),
            codeChallengeMethod: "S256",
            extra: details.Resource is null ? null : new Parameters { { "resource", details.Resource } });

    /// <summary>
    /// Returns null if the provider refuses the code. Metadata names the forms of the secret that any client may use, and not the one of ours. So this
    /// tries each, which a refresh must not do: a provider that misses the secret may call the grant invalid.
    /// </summary>
    /// <param name="issuer">The parameter iss of the provider's return (RFC 9207).</param>
    public async Task<(TokenResponse Tokens, GrantDetails Details)?> RedeemAsync(GrantDetails details, string code, string verifier, string? issuer)
    {
        await CheckIssuerAsync(details, issuer);
        var (address, forms) = await FindTokenEndpointAsync(details);
        var errors = new List<OAuthError>();
        foreach (var form in forms)
        {
            using var request = new AuthorizationCodeTokenRequest { Code = code, CodeVerifier = verifier, RedirectUri = RedirectUrl.OriginalString };
            if (details.Resource is { } resource) request.Resource.Add(resource);
            Complete(request, address, details, form);
            var response = await _http.SendAsync(address, (client, _) => client.RequestAuthorizationCodeTokenAsync(request));
            if (HasToken(response))
            {
                await WarnWithoutRefreshTokenAsync(response, details);
                return (response, details with { Form = form });
            }

            errors.Add(OAuthError.Of(response, request.ClientSecret, code, verifier));
            if (!errors[^1].MayLackSecret) break;
        }

        _logger.LogWarning("The OAuth provider of '{Name}' has refused the code of a consent: {Error}", Name, string.Join("; then ", errors.Distinct()));
        if (details.Client is { } registered && errors[0].RefusesClient) _registration.Forget(registered);
        return errors[^1].EndsGrant ? null : throw _http.Fail(errors[0].Summary);
    }

    /// <summary>Returns null if the refresh token was revoked or has expired.</summary>
    public async Task<TokenResponse?> RefreshAsync(GrantDetails details, string refreshToken)
    {
        var (address, forms) = await FindTokenEndpointAsync(details);
        using var request = new RefreshTokenRequest { RefreshToken = refreshToken };
        if (details.Resource is { } resource) request.Resource.Add(resource);
        Complete(request, address, details, ChooseForm(details, forms));
        var response = await _http.SendAsync(address, (client, _) => client.RequestRefreshTokenAsync(request));
        if (HasToken(response)) return response;

        // A registered client belongs to its grant, and no operator can correct its secret.
        var error = OAuthError.Of(response, request.ClientSecret, refreshToken);
        var hasLostClient = details.Client is not null && error.RefusesClient;
        if (hasLostClient) _registration.Forget(details.Client!);
        if (error.EndsGrant || hasLostClient)
        {
            _logger.LogInformation("The grant of a user for '{Name}' has ended, so they are asked again: {Error}", Name, error);
            return null;
        }

        _logger.LogWarning("The OAuth provider of '{Name}' has not refreshed a token, and the user keeps their grant: {Error}", Name, error);
        throw _http.Fail(
            error.Summary, $"If that lasts, check {_http.Section}. If it affects one user only, they can connect again at {new Uri(RedirectUrl, "connect")}");
    }

    /// <summary>Does nothing if the provider names no endpoint for it.</summary>
    public async Task RevokeAsync(GrantDetails details, string token)
    {
        if (details.Provider is null && _settings.Authority is null) return;
        if (await ReadMetadataAsync(details) is not { RevocationEndpoint: { Length: > 0 } address } metadata) return;

        using var request = new TokenRevocationRequest { Token = token };
        Complete(request, address, details, ChooseForm(details, FormsOf(details, metadata.TokenEndpointAuthMethodsSupported)));
        if (await _http.SendAsync(address, (client, _) => client.RevokeTokenAsync(request)) is { IsError: true } failed)
            throw _http.Fail($"{OAuthError.Of(failed, request.ClientSecret, token)}");
    }

    private static string[] SplitScopes(string scopes) => scopes.Split(' ', StringSplitOptions.RemoveEmptyEntries);

    private static bool HasToken(TokenResponse response) => response is { Json.ValueKind: JsonValueKind.Object, IsError: false, AccessToken.Length: > 0 };

    private static SecretForm ChooseForm(GrantDetails details, SecretForm[] allowed) => allowed.Contains(details.Form) ? details.Form : allowed[0];

    /// <summary>Returns the forms that the settings or else the provider allow, the most likely one first.</summary>
    private SecretForm[] FormsOf(GrantDetails details, ICollection<string> methods)
    {
        if (details.Client is { } registered) methods = [registered.Method];
        var (basic, post) = (methods.Contains("client_secret_basic"), methods.Contains("client_secret_post"));
        var place = _settings.ClientSecretIn is not ClientSecretPlace.Auto ? _settings.ClientSecretIn
            : basic == post ? ClientSecretPlace.Auto
            : basic ? ClientSecretPlace.Header : ClientSecretPlace.Body;
        return SecretOf(details) is null || place == ClientSecretPlace.Body ? [SecretForm.Body]
            : place == ClientSecretPlace.Header ? [SecretForm.Header, SecretForm.HeaderAndId]
            : [SecretForm.Header, SecretForm.Body, SecretForm.HeaderAndId];
    }

    private string? SecretOf(GrantDetails details) => details.Client is { } registered ? registered.Secret : _settings.ClientSecret;

    /// <summary>Each request with a secret or token passes here, so this also checks its address.</summary>
    private void Complete(ProtocolRequest request, string address, GrantDetails details, SecretForm form)
    {
        var origin = ServerDiscovery.OriginOf(_http.Require(address));
        if (details.Provider is { } provider && !provider.Origins.Contains(origin))
            throw _http.Fail($"it has moved an endpoint to {origin}", $"If you trust that address, set {_http.Section}:Authority to {provider.Issuer}");

        request.Address = address;
        request.ClientId = details.Client?.Id ?? _settings.ClientId!;
        request.ClientSecret = SecretOf(details);
        request.ClientCredentialStyle = form == SecretForm.Body ? ClientCredentialStyle.PostBody : ClientCredentialStyle.AuthorizationHeader;
        if (form == SecretForm.HeaderAndId) request.Parameters.Add("client_id", request.ClientId);
    }

    private async Task CheckIssuerAsync(GrantDetails details, string? issuer)
    {
        if (details.Provider is not { } provider) return;

        var expected = _settings.Issuer?.OriginalString ?? provider.Issuer;
        if (issuer is null ? (await ReadMetadataAsync(details)).AuthorizationResponseIssParameterSupported : !ProviderMetadata.IsSameIssuer(issuer, expected))
            throw _http.Fail($"a user has returned from the issuer '{OAuthError.Clean(issuer)}' instead of '{OAuthError.Clean(expected)}'");
    }

    /// <summary>Warns once, since the cause is the same for all people.</summary>
    private async Task WarnWithoutRefreshTokenAsync(TokenResponse tokens, GrantDetails details)
    {
        if (tokens.RefreshToken is { Length: > 0 } || tokens.ExpiresIn <= 0 || Interlocked.Exchange(ref _hasWarned, 1) == 1) return;

        _logger.LogWarning(
            "The OAuth provider of '{Name}' has issued no refresh token, so users must consent again every {Minutes:0} minutes. Most providers need "
            + "offline_access in {Section}:Scopes. For Google, set AuthorizeUrl to {Page}?access_type=offline&prompt=consent instead.",
            Name, Math.Ceiling(tokens.ExpiresIn / 60.0), _http.Section, (await FindAuthorizeUrlAsync(details)).Split('?')[0]);
    }

    private async Task<string> FindAuthorizeUrlAsync(GrantDetails details) =>
        (_settings.AuthorizeUrl ?? _http.Require((await ReadMetadataAsync(details)).AuthorizationEndpoint)).OriginalString;

    private async Task<(string Address, SecretForm[] Forms)> FindTokenEndpointAsync(GrantDetails details)
    {
        if (_settings.TokenUrl is { } configured) return (configured.OriginalString, FormsOf(details, []));

        var metadata = await ReadMetadataAsync(details);
        return (metadata.TokenEndpoint, FormsOf(details, metadata.TokenEndpointAuthMethodsSupported));
    }

    private Task<OpenIdConnectConfiguration> ReadMetadataAsync(GrantDetails details) =>
        _metadata.ReadAsync(details.Provider?.Issuer ?? _settings.Authority!.OriginalString, isConfigured: details.Provider is null);
}
