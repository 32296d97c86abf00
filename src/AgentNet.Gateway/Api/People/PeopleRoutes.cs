using System.Security.Claims;
using AgentNet.Common.Tenants;
using AgentNet.Gateway.Access;
using AgentNet.Gateway.Access.Tenants;
using AgentNet.Gateway.Access.Threats;
using AgentNet.Gateway.Callers;
using AgentNet.Gateway.Http;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Mvc;

namespace AgentNet.Gateway.Api.People;

/// <summary>Routes that only people call, such as a chat. They need neither keys nor MapAgentNet.</summary>
internal static class PeopleRoutes
{
    /// <summary>Returns a group whose requests run for the tenant and as the person who sends them. Its user is the node's own principal.</summary>
    public static RouteGroupBuilder MapForPeople(this IEndpointRouteBuilder app, string prefix, bool allowsGuests = false)
    {
        if (app.ServiceProvider.GetService<GatewayOptions>() is null) throw new InvalidOperationException("Call builder.AddAgentNet() first.");

        // A script would follow a redirect to the login page, and take that for an empty answer.
        var group = new ApiRoutes(app).MapGroup(prefix).DisableCookieRedirect().WithMetadata(new SkipStatusCodePagesAttribute()).ForTenants().ForPeople();

        // Each of these wraps the ones before it.
        group.AddEndpointFilter<ProblemFilter>().RefuseWhileWaiting().WithDecodedPathValues().WithKeyLimits().WithPerson().WithTenant().WithThreatMonitor();
        ((IEndpointConventionBuilder)group).Finally(endpoint =>
        {
            var next = endpoint.RequestDelegate!;
            endpoint.RequestDelegate = async http =>
            {
                using var user = WebUser.Of(http);
                var (person, isOfApplication) = await FindPersonAsync(http, allowsGuests);
                if (isOfApplication) RequestUser.Current = user;
                http.User = new ClaimsPrincipal(person);
                await next(http);
            };
        });
        app.ServiceProvider.GetRequiredService<BodyLimit>().Apply(group);
        return group.WithProblemsForErrors();
    }

    private static async Task<(PersonIdentity Person, bool IsOfApplication)> FindPersonAsync(HttpContext http, bool allowsGuests)
    {
        var options = http.RequestServices.GetRequiredService<GatewayOptions>();
        var key = AccessHandler.KeyOf(http.Request);
        var user = new ClaimsPrincipal(http.User.Identities.Where(identity => identity.IsAuthenticated && !identity.IsOfNode()));
        var isOurs = ShortTokens.IsToken(key) || (key != "" && http.RequestServices.GetRequiredService<ClientKeys>().Find(key) is not null)
            || (user.Identity is null && http.RequestServices.GetRequiredService<ClientCertificates>().IsPresented(http.Request));
        if (!isOurs && user.Identity is not null)
        {
            if (key == "" && http.GetEndpoint()?.Metadata.GetMetadata<OpenedByLink>() is null) RefuseOtherSites(http.Request);
            return (PersonSignIn.OfUser(user, options), true);
        }

        if (isOurs || (key != "" && options.JwtAuthority is not null))
        {
            var signedIn = await http.AuthenticateAsync(AccessHandler.SchemeName);
            if (signedIn.Failure is AgentNetException refused) throw refused;
            if (TokenRefusal.Explain(signedIn.Failure, options) is { } invalid) throw new AgentNetException(invalid);
            if (PersonIdentity.Of(signedIn.Principal) is { } person) return (person, false);
            if (!isOurs && signedIn.Principal is { } subject) return (PersonSignIn.OfToken(http, subject, agents: null), false);
        }

        // A credential that has expired must not turn its user into a guest.
        if (allowsGuests && !isOurs && key == "")
        {
            RefuseOtherSites(http.Request);
            return (GuestSignIn.Of(http), true);
        }

        throw new AgentNetException(
            "person-required",
            $"Sign in first. A program sends a short token, or the key of a client that speaks for users with the header {PersonSignIn.Header}.");
    }

    /// <summary>A browser sends its cookies with the requests of any site's pages. Only a page that may read answers can send a token.</summary>
    private static void RefuseOtherSites(HttpRequest request)
    {
        var origin = request.Headers.Origin.ToString();
        var isOwn = request.Headers["Sec-Fetch-Site"] is [{ } site]
            ? site is "same-origin" or "none"
            : origin == "" || origin.EndsWith($"://{request.Host}", StringComparison.OrdinalIgnoreCase);
        if (isOwn) return;

        throw new AgentNetException(
            "origin-refused", "A page of another site cannot use the sign-in of this one. Send a short token from one of Gateway:AllowedOrigins.");
    }

    /// <summary>Marks a route to which a link on another site may lead. It must protect itself against forged requests.</summary>
    internal sealed record OpenedByLink;
}
