using System.Security.Claims;
using AgentNet.Gateway;
using AgentNet.Gateway.Access;
using AgentNet.Gateway.Api.Signals;
using AgentNet.Gateway.Http;
using Microsoft.AspNetCore.Mvc;

namespace AgentNet;

/// <summary>Receives the events of other services in an application that does not map the API.</summary>
public static class WebhookRoutes
{
    /// <summary>
    /// Maps POST PREFIX/NAME for each webhook in AgentNet:Webhooks. A request needs only its signature, so the node needs
    /// neither keys nor <c>MapAgentNet</c>, and the application's authorization policies do not apply.
    /// </summary>
    /// <param name="app">The application.</param>
    /// <param name="prefix">A path such as /hooks.</param>
    /// <returns>The route, for conventions such as <c>RequireHost</c>.</returns>
    public static IEndpointConventionBuilder MapAgentWebhooks(this IEndpointRouteBuilder app, string prefix)
    {
        ArgumentNullException.ThrowIfNull(prefix);
        MappedRoutes.CheckPrefix(prefix, example: "/hooks");
        var limit = app.ServiceProvider.GetService<RequestLimit>()
            ?? throw new InvalidOperationException("Call builder.AddAgentNet() before MapAgentWebhooks.");

        var group = new ApiRoutes(app).MapGroup(prefix).ExcludeFromDescription().WithMetadata(new SkipStatusCodePagesAttribute());

        // Each of these wraps the ones before it.
        group.AddEndpointFilter<ProblemFilter>().RefuseWhileWaiting().WithDecodedPathValues();
        app.ServiceProvider.GetRequiredService<BodyLimit>().Apply(group);
        ((IEndpointConventionBuilder)group).Finally(endpoint =>
        {
            var next = endpoint.RequestDelegate!;
            endpoint.RequestDelegate = http =>
            {
                // The claims of the application's user must not count as those of a client of the node.
                http.User = new ClaimsPrincipal(new ClaimsIdentity());
                return limit.InvokeForAddressAsync(http, next);
            };
        });
        group.WithProblemsForErrors().MapReceiver("/{name}");
        return group;
    }
}
