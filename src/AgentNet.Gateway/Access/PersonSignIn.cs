using System.Security.Claims;
using AgentNet.People;

namespace AgentNet.Gateway.Access;

/// <summary>Finds the person as whom a client acts.</summary>
internal static class PersonSignIn
{
    public const string Header = "X-AgentNet-Person";

    private const string OpenWebUIHeader = "X-OpenWebUI-User-Id";

    /// <summary>Returns the person that a client with a key names, or null. Open WebUI may send its header to servers that have no use for it.</summary>
    public static PersonIdentity? OfHeader(HttpRequest request, KnownClient client)
    {
        if (!client.Options.SpeaksForPeople)
        {
            RefuseHeader(request);
            return null;
        }

        if (!request.Headers.TryGetValue(Header, out var named) && !request.Headers.TryGetValue(OpenWebUIHeader, out named)) return null;

        return new PersonIdentity(named is [{ } person] ? person : "", client.Options.Tenant, client.Name, client.Options.May);
    }

    /// <summary>Refuses a person from a client that cannot speak for people. Ignoring the header would give the person all rights of the client.</summary>
    public static void RefuseHeader(HttpRequest request)
    {
        if (request.Headers.ContainsKey(Header))
            throw new AgentNetException("not-allowed", $"Only a client with Gateway:Clients:NAME:SpeaksForPeople may send the header {Header}.");
    }

    /// <summary>Returns the subject of a token from Gateway:JwtAuthority.</summary>
    /// <param name="agents">The agents that the person can use; null for all.</param>
    public static PersonIdentity OfToken(HttpContext http, ClaimsPrincipal subject, string[]? agents) =>
        new(CurrentPerson.IdOf(subject), subject.Tenant(), may: subject.FindAll(ClientClaims.CapabilityType).Select(claim => claim.Value))
        {
            Roles = subject.RolesOfPerson(),
            Agents = agents,
            Offers = agents is null ? null : PersonIdentity.FindOffers(http, agents),
        };

    /// <summary>Returns the signed-in user of the application.</summary>
    public static PersonIdentity OfUser(ClaimsPrincipal user, GatewayOptions options) =>
        new(tenant: TenantOf(user, options), person: CurrentPerson.IdOf(user)) { Roles = CurrentPerson.RolesOf(user) };

    public static string TenantOf(ClaimsPrincipal user, GatewayOptions options) =>
        string.IsNullOrEmpty(options.UserTenantClaim) ? ""
            : user.FindAll(options.UserTenantClaim).Select(claim => claim.Value).Distinct().ToList() is [var one] && TenantId.IsValid(one) ? one
            : throw new AgentNetException(
                "not-allowed", $"The user needs exactly one tenant in the claim '{options.UserTenantClaim}'. {ClientOptions.NameAdvice}");
}
