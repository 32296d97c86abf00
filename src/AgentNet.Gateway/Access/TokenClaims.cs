using System.Buffers.Text;
using System.Security.Claims;
using Microsoft.IdentityModel.JsonWebTokens;

namespace AgentNet.Gateway.Access;

/// <summary>Reads the name, the roles and the tenant of a person or program from the claims of an OpenID Connect token.</summary>
internal static class TokenClaims
{
    private const string MissingRoleType = "agentnet:missing-role";
    private const string PersonRoleType = "agentnet:person-role";
    private const string CheckedType = "agentnet:checked";

    private static readonly string[] NameClaims = ["name", "preferred_username", ClaimTypes.Name, "sub", ClaimTypes.NameIdentifier];

    // People can edit other claims themselves, such as their name. A refusal must not suggest those.
    private static readonly string[] RoleWords = ["role", "group", "permission"];

    /// <summary>Gives the client of a valid token the claims that clients with keys have.</summary>
    /// <returns>What is wrong with the tenant, or null.</returns>
    public static string? Apply(ClaimsIdentity identity, JsonWebToken token, GatewayOptions options)
    {
        using var payload = JsonDocument.Parse(Base64Url.DecodeFromChars(token.EncodedPayload));
        var name = NameClaims.Select(claim => identity.FindFirst(claim)?.Value).FirstOrDefault(value => !string.IsNullOrWhiteSpace(value));
        Replace(identity, identity.NameClaimType, name is null ? [] : [name]);

        var roles = Read(options.JwtRoleClaim, identity.RoleClaimType);
        Replace(identity, identity.RoleClaimType, roles.Intersect(Roles.OfTokens));
        Replace(identity, CheckedType, [""]);
        Replace(identity, PersonRoleType, roles);
        Replace(identity, MissingRoleType, roles.Intersect(Roles.OfTokens).Any() ? [] : [ExplainRoles(roles, payload.RootElement, options)]);

        var tenants = Read(options.JwtTenantClaim, ClientClaims.TenantType);
        Replace(identity, ClientClaims.TenantType, tenants);
        return tenants switch
        {
            [] when string.IsNullOrEmpty(options.JwtTenantClaim) => null,

            // A client without a tenant sees everything, which a misspelt setting must not cause.
            [] => $"The token has no tenant in the claim '{options.JwtTenantClaim}', which Gateway:JwtTenantClaim requires.",
            [var tenant] when ClientOptions.IsValidName(tenant) => null,
            _ => $"The token has the tenant '{string.Join(", ", tenants)}'. It must have exactly one. {ClientOptions.NameAdvice}",
        };

        List<string> Read(string? path, string otherwise) => string.IsNullOrEmpty(path)
            ? [.. identity.FindAll(otherwise).Select(claim => claim.Value)]
            : [.. Flatten(payload.RootElement, "").Where(claim => claim.Path == path).Select(claim => claim.Value).Distinct()];
    }

    /// <summary>Returns why the token of this client gives it no role; null if it has one, or has no token.</summary>
    public static string? FindMissingRole(this ClaimsPrincipal? client) => client?.FindFirst(MissingRoleType)?.Value;

    /// <summary>Whether the node has signed in this identity, by a key or a token. Its scheme can be the default one of the application.</summary>
    public static bool IsOfNode(this ClaimsIdentity identity) => identity.AuthenticationType == AccessHandler.SchemeName || identity.HasClaim(CheckedType, "");

    /// <summary>Returns all roles of a token, including those that mean nothing to the node.</summary>
    public static string[] RolesOfPerson(this ClaimsPrincipal client) => [.. client.FindAll(PersonRoleType).Select(claim => claim.Value)];

    private static string ExplainRoles(List<string> roles, JsonElement payload, GatewayOptions options)
    {
        var claim = string.IsNullOrEmpty(options.JwtRoleClaim) ? "roles" : options.JwtRoleClaim;
        var has = roles.Count == 0 ? "which is missing or empty" : $"which has only: {string.Join(", ", roles)}";
        var elsewhere = Flatten(payload, "").FirstOrDefault(other =>
            Roles.OfTokens.Contains(other.Value) && RoleWords.Any(word => other.Path.Contains(word, StringComparison.OrdinalIgnoreCase)));
        var advice = elsewhere.Path is null
            ? "Assign one at the authority, or name another claim in Gateway:JwtRoleClaim."
            : $"It has '{elsewhere.Value}' in another claim. If that role is meant for this cluster, set Gateway:JwtRoleClaim={elsewhere.Path}";
        return $"The token needs the role '{Roles.Full}' or '{Roles.ReadOnly}' in the claim '{claim}', {has}. {advice}";
    }

    /// <summary>
    /// Lists all values with their paths, such as realm_access.roles. Names may contain dots themselves, as the URLs of Auth0 do. The names of nested
    /// objects count as values too: Keycloak lists organizations in this way, and Zitadel roles.
    /// </summary>
    private static IEnumerable<(string Path, string Value)> Flatten(JsonElement element, string path) => element.ValueKind switch
    {
        JsonValueKind.Object => element.EnumerateObject()
            .SelectMany(member => Flatten(member.Value, path == "" ? member.Name : $"{path}.{member.Name}")
                .Concat(member.Value.ValueKind == JsonValueKind.Object ? [(path, member.Name)] : [])),
        JsonValueKind.Array => element.EnumerateArray().SelectMany(item => Flatten(item, path)),
        JsonValueKind.String or JsonValueKind.Number => [(path, element.ToString())],
        _ => [],
    };

    private static void Replace(ClaimsIdentity identity, string type, IEnumerable<string> values)
    {
        foreach (var claim in identity.FindAll(type).ToList()) identity.RemoveClaim(claim);
        identity.AddClaims(values.Select(value => new Claim(type, value)));
    }
}
