using System.Security.Claims;

namespace AgentNet.Gateway.Access;

/// <summary>A client that signs in by a key or a certificate, as the settings describe it.</summary>
/// <param name="Name">Null for a client with one of Gateway:ApiKeys or Gateway:ReadOnlyKeys.</param>
internal sealed record KnownClient(string? Name, ClientOptions Options)
{
    private readonly Claim[] _claims =
    [
        new(ClaimTypes.Role, Options.Role),
        .. Name is null ? Array.Empty<Claim>() : [new(ClaimTypes.Name, Name)],
        .. Options.Tenant == "" ? Array.Empty<Claim>() : [new(ClientClaims.TenantType, Options.Tenant)],
        .. Options.May.Select(capability => new Claim(ClientClaims.CapabilityType, capability)),
        .. Options.AnswersFor.Select(role => new Claim(ClientClaims.AnswersForType, role)),
    ];

    public string KeyHash => Options.KeyHash == "" ? ClientOptions.HashOf(Options.Key) : Options.KeyHash.ToLowerInvariant();

    public ClaimsPrincipal ToPrincipal() => new(new ClaimsIdentity(_claims, AccessHandler.SchemeName));
}
