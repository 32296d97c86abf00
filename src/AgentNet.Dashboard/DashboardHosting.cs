using AgentNet.Dashboard.Hosting;
using AgentNet.Dashboard.Network;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Dashboard;

/// <summary>Adds the dashboard to a node.</summary>
public static class DashboardHosting
{
    public const string Path = "/dashboard";

    /// <summary>Serves the dashboard at /dashboard, to all users of the API. Call <c>MapAgentNet</c> too.</summary>
    public static WebApplication MapAgentNetDashboard(this WebApplication app)
    {
        var options = AgentNetOptions.Read<DashboardOptions>(app.Configuration, DashboardOptions.Section);

        // The monitor starts with the node, so that charts have a history when the first page opens. Many nodes never show a page.
        var monitor = new Lazy<NetworkMonitor>(() => ActivatorUtilities.CreateInstance<NetworkMonitor>(app.Services, new ClusterLog(app.Services.GetRequiredService<TimeProvider>())));
        var dashboard = new Lazy<DashboardApplication>(() => new DashboardApplication(app.Services, options, monitor.Value));
        app.Lifetime.ApplicationStarted.Register(() => monitor.Value.Start(app.Lifetime.ApplicationStopping));
        app.Map($"{Path}/{{**page}}", (HttpContext http) => dashboard.Value.ServeAsync(http)).AllowAnonymous().ExcludeFromDescription();
        return app;
    }
}
