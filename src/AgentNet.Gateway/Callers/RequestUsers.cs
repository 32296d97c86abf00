using System.Security.Claims;
using AgentNet.Common.Compatibility;
using AgentNet.Common.Tenants;
using AgentNet.Gateway.Access;
using AgentNet.People;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.SignalR;

namespace AgentNet.Gateway.Callers;

/// <summary>Sets the <see cref="RequestUser"/> around all middleware of the application, and around the methods of its hubs.</summary>
internal sealed class RequestUsers(AgentNetOptions node, IConfiguration configuration) : IStartupFilter, IHubFilter
{
    private readonly GatewayOptions _options = new() { UserTenantClaim = configuration[$"{GatewayOptions.Section}:{nameof(GatewayOptions.UserTenantClaim)}"] };

    /// <inheritdoc cref="RequestUser.IsDefault"/>
    public bool AreDefault { get; } = node.Has(Change.RequestsActAsUser);

    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app => next(app.Use(async (http, inner) =>
    {
        using var user = new WebUser(this, http);
        RequestUser.Current = user;
        await inner(http);
    }));

    /// <summary>A call does not flow from a request if a service such as Azure SignalR holds the connection.</summary>
    public async ValueTask<object?> InvokeMethodAsync(HubInvocationContext invocationContext, Func<HubInvocationContext, ValueTask<object?>> next)
    {
        using var user = new WebUser(this, invocationContext.Context.User, invocationContext.ServiceProvider);
        RequestUser.Current = user;
        return await next(invocationContext);
    }

    /// <summary>Returns a tenant that acts as a user. One that the code has chosen wins over that of the user's claim.</summary>
    public Tenant Identify(ClaimsPrincipal user, string tenant)
    {
        try
        {
            var person = CurrentPerson.IdOf(user);
            return Tenant.OfUser(tenant == "" ? PersonSignIn.TenantOf(user, _options) : tenant, person, CurrentPerson.RolesOf(user));
        }
        catch (AgentNetException unknown)
        {
            var advice = "Add the claim, or wrap the request in CurrentPerson.Use(id), or in CurrentPerson.Suppress() if the application itself acts.";
            return Tenant.OfUnknownUser(tenant, new Problem(unknown.Code, $"{unknown.Problem.Message} {advice}"));
        }
    }
}
