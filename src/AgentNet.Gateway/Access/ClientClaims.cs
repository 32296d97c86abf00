using System.Security.Claims;

namespace AgentNet.Gateway.Access;

/// <summary>The claims of a signed-in client in addition to its name and role.</summary>
internal static class ClientClaims
{
    public const string TenantType = "tenant";

    /// <summary>A capability that the client may use or offer. A client without this claim may use and offer all.</summary>
    public const string CapabilityType = "agentnet:capability";

    /// <summary>A role of the application whose questions the client may answer.</summary>
    public const string AnswersForType = "agentnet:answers-for";

    /// <summary>Returns the tenant whose data the client sees; "" for a client that sees everything.</summary>
    public static string Tenant(this ClaimsPrincipal? client) => client?.FindFirst(TenantType)?.Value ?? "";

    public static bool HasLimitedCapabilities(this ClaimsPrincipal? client) => client?.HasClaim(claim => claim.Type == CapabilityType) == true;

    public static bool MayUse(this ClaimsPrincipal? client, string capability) =>
        !client.HasLimitedCapabilities() || client!.HasClaim(CapabilityType, capability);

    /// <summary>Whether lists show a capability to the client. A person sees only those that they can use.</summary>
    public static bool Sees(this ClaimsPrincipal? client, string capability) =>
        PersonIdentity.Of(client) is not { } person || (person.MaySubmit(capability) && client.MayUse(capability));

    /// <summary>Returns the name that is stored with the client's answer to a question.</summary>
    public static string? NameInAnswers(this ClaimsPrincipal? client) => PersonIdentity.Of(client)?.Person ?? client?.Identity?.Name;

    /// <summary>Refuses a capability that the client may neither use nor offer.</summary>
    public static void RequireCapability(this ClaimsPrincipal? client, string capability)
    {
        if (client.MayUse(capability)) return;

        var (name, allowed) = (client!.Identity?.Name, client.FindAll(CapabilityType).Select(claim => claim.Value));
        throw new AgentNetException("not-allowed", $"The client '{name}' may neither use nor offer '{capability}', only {string.Join(", ", allowed)}. Gateway:Clients:{name}:May lists what it may.");
    }

    /// <summary>Returns the name under which a client registers workers, which no other client may use or change. It is "" for a client with full access, which may use all.</summary>
    public static string WorkerOwner(this ClaimsPrincipal client) => client.May(Permission.Administer) ? "" : client.Identity?.Name ?? throw new InvalidOperationException("A worker needs a name or full access.");
}
