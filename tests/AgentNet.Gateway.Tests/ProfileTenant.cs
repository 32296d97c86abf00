using System.Runtime.CompilerServices;
using System.Security.Claims;
using AgentNet.Gateway.Access;
using AgentNet.Gateway.Access.Tenants;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Gateway.Tests;

/// <summary>Gives the test's tenant to each client without one. Requests that no tenant may send, such as those of workers, stay the operator's.</summary>
internal sealed class ProfileTenant(IHttpContextAccessor requests, StrongBox<string> tenant) : IClaimsTransformation
{
    public static void AddTo(IServiceCollection services)
    {
        if (!TestProfile.Has(Profile.Tenant)) return;

        services.AddHttpContextAccessor().AddSingleton(ProfileFramework.TenantOfCollection!).AddSingleton<IClaimsTransformation, ProfileTenant>();
    }

    public Task<ClaimsPrincipal> TransformAsync(ClaimsPrincipal principal)
    {
        var isOpen = requests.HttpContext!.GetEndpoint() is { } endpoint && TenantAccess.IsOpenToTenants(endpoint.Metadata);
        if (!isOpen || tenant.Value == "" || principal.Tenant() != "") return Task.FromResult(principal);

        var identity = principal.Identities.First().Clone();
        identity.AddClaim(new Claim(ClientClaims.TenantType, tenant.Value!));
        return Task.FromResult(new ClaimsPrincipal(identity));
    }
}
