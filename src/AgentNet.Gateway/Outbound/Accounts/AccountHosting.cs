using AgentNet.Gateway.Api.Audit;
using AgentNet.Gateway.Api.People;
using AgentNet.Gateway.Outbound.Accounts;
using AgentNet.Tasks.People;

namespace AgentNet;

/// <summary>Lets users connect their accounts at other services, so that tools can act as them. See docs/secure/oauth.md.</summary>
public static class AccountHosting
{
    /// <summary>
    /// Maps the accounts of the signed-in user: their list at PREFIX, the link at PREFIX/NAME/connect, the return from the OAuth provider at
    /// PREFIX/NAME/callback, and DELETE PREFIX/NAME. It does not need <c>MapAgentNet</c>.
    /// </summary>
    /// <param name="app">The application.</param>
    /// <param name="prefix">A path such as /accounts.</param>
    /// <returns>The routes, for conventions such as <c>RequireAuthorization</c>.</returns>
    public static IEndpointConventionBuilder MapAgentAccounts(this IEndpointRouteBuilder app, string prefix)
    {
        ArgumentNullException.ThrowIfNull(prefix);
        var group = app.MapForPeople(prefix).AuditOnlyRefusals().ExcludeFromDescription();
        AccountEndpoints.Map(group);
        app.ServiceProvider.GetRequiredService<CallbackCheck>().Prefixes.Add(prefix);
        return group;
    }

    internal static IServiceCollection AddAccounts(this IServiceCollection services) => services
        .AddSingleton<OAuthAccounts>()
        .AddSingleton<IOAuthAccounts>(provider => provider.GetRequiredService<OAuthAccounts>())
        .AddSingleton<AccountEndpoints>()
        .AddSingleton<CallbackCheck>()
        .AddHostedService(provider => provider.GetRequiredService<CallbackCheck>());
}
