using Duende.IdentityModel.Client;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;

namespace AgentNet.Gateway.Outbound.Accounts;

/// <summary>
/// Registers the application at a provider, for a connection without a ClientId (RFC 7591). Each grant keeps its own copy of the client, so nodes need not
/// agree on one.
/// </summary>
internal sealed class ClientRegistration(OAuthHttp http, Uri redirectUrl, TimeProvider clock)
{
    // Providers limit registrations, but may also lose a client. Their page would then refuse each person, and no node would notice.
    private static readonly TimeSpan ReuseTime = TimeSpan.FromHours(1);

    // A client without a secret comes first, since secrets expire.
    private static readonly string[] Methods = ["none", "client_secret_post", "client_secret_basic"];

    private volatile Entry? _last;

    public async Task<RegisteredClient> GetAsync(OpenIdConnectConfiguration provider, string[] scopes)
    {
        if (_last is { } last && clock.GetUtcNow() < last.ExpiresAt && !scopes.Except(last.Scopes).Any()) return last.Client;

        var advice = $"Register this application there, and set {http.Section}:ClientId.";
        if (string.IsNullOrEmpty(provider.RegistrationEndpoint)) throw http.Fail("it offers no dynamic client registration", advice);

        var method = Methods.FirstOrDefault(provider.TokenEndpointAuthMethodsSupported.Contains) ?? Methods[^1];
        using var request = new DynamicClientRegistrationRequest
        {
            Address = provider.RegistrationEndpoint,
            Document = new DynamicClientRegistrationDocument
            {
                ClientName = redirectUrl.Host,
                ApplicationType = redirectUrl.IsLoopback ? "native" : "web",
                RedirectUris = { redirectUrl },
                GrantTypes = { "authorization_code", "refresh_token" },
                ResponseTypes = { "code" },
                TokenEndpointAuthenticationMethod = method,
                Scope = scopes.Length == 0 ? null : string.Join(' ', scopes),
            },
        };
        var response = await http.SendAsync(request.Address, (client, _) => client.RegisterClientAsync(request));
        if (response is not { Json.ValueKind: JsonValueKind.Object, IsError: false, ClientId: { Length: > 0 } id })
            throw http.Fail($"it refuses to register a client, with {OAuthError.Of(response)}", advice);

        var secret = response.ClientSecret is { Length: > 0 } given ? given : null;
        var registered = new RegisteredClient(id, secret, response.TryGet("token_endpoint_auth_method") ?? method);
        _last = new Entry(registered, scopes, clock.GetUtcNow() + ReuseTime);
        return registered;
    }

    /// <summary>Makes the next consent register another client, if it would use this one.</summary>
    public void Forget(RegisteredClient refused)
    {
        if (_last?.Client == refused) _last = null;
    }

    private sealed record Entry(RegisteredClient Client, string[] Scopes, DateTimeOffset ExpiresAt);
}
