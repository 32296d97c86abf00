using AgentNet.Common.Tenants;
using AgentNet.Dashboard.Hosting;
using AgentNet.Dashboard.Network;
using AgentNet.Gateway.Access;
using AgentNet.Gateway.Http;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Dashboard;

/// <summary>Adds the dashboard to a node.</summary>
public static class DashboardHosting
{
    public const string Path = "/dashboard";

    /// <summary>Serves the dashboard at /dashboard, to all users of the API. Call <c>MapAgentNet</c> first: its prefix and policy apply here too.</summary>
    public static WebApplication MapAgentNetDashboard(this WebApplication app)
    {
        var options = AgentNetOptions.Read<DashboardOptions>(app.Configuration, DashboardOptions.Section);

        // The monitor starts with the node, so that charts have a history when the first page opens. Many nodes never show a page.
        var monitor = new Lazy<NetworkMonitor>(() => ActivatorUtilities.CreateInstance<NetworkMonitor>(app.Services, new ClusterLog(app.Services.GetRequiredService<TimeProvider>())));
        var dashboard = new Lazy<DashboardApplication>(() => new DashboardApplication(app.Services, options, monitor.Value));
        app.Lifetime.ApplicationStarted.Register(() => monitor.Value.Start(app.Lifetime.ApplicationStopping));

        var mapped = app.Services.GetRequiredService<MappedRoutes>();
        mapped.HasDashboard = true;
        var routes = mapped.Group ?? (IEndpointRouteBuilder)app;
        routes.Map($"{Path}/{{**page}}", ServeAsync).ExcludeFromDescription().Add(endpoint =>
        {
            // The dashboard has its own sign-in, so the application's fallback policy does not apply.
            if (!ApplicationPolicy.IsRequired(endpoint)) endpoint.Metadata.Add(new AllowAnonymousAttribute());
        });
        return app;

        async Task ServeAsync(HttpContext http)
        {
            // An operator may be signed in to the application too.
            RequestUser.Current = null;
            await dashboard.Value.ServeAsync(http);
        }
    }
}
