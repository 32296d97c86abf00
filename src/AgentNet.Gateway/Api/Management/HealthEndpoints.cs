using Microsoft.AspNetCore.Diagnostics.HealthChecks;

namespace AgentNet.Gateway.Api.Management;

/// <summary>Answers the probes of orchestrators and load balancers.</summary>
internal static class HealthEndpoints
{
    public static void AddManagement(this IServiceCollection services) => services.AddSingleton<ReadinessFilter>().AddHostedService<ManagementServer>();

    public static void MapHealth(this IEndpointRouteBuilder app)
    {
        app.MapHealthChecks("/health/live", new HealthCheckOptions { Predicate = _ => false }).AllowAnonymous();
        var options = new HealthCheckOptions
        {
            Predicate = check => check.Tags.Contains("ready"),
            ResponseWriter = (http, report) => http.Response.WriteAsync(
                string.Join(' ', report.Entries.Values.Select(entry => entry.Description).Prepend(report.Status.ToString()).Where(text => text is not null))),
        };
        app.MapHealthChecks("/health/ready", options)
            .AddEndpointFilter((request, next) => request.HttpContext.RequestServices.GetRequiredService<ReadinessFilter>().InvokeAsync(request, next))
            .AllowAnonymous();
    }
}
