using AgentNet.Gateway.Http;
using OpenTelemetry.Trace;

namespace AgentNet.Gateway.Api.Telemetry;

internal static class TelemetryHosting
{
    public static void AddTelemetry(this IServiceCollection services) => services
        .AddSingleton<MetricsEndpoint>()
        .AddSingleton<Action<TracerProviderBuilder>>(node => tracing => tracing.AddAspNetCoreInstrumentation(requests =>
        {
            var mapped = node.GetRequiredService<MappedRoutes>();
            requests.Filter = http => IsTraced(mapped.Below(http.Request.Path));
        }));

    /// <summary>Leaves out probes and scrapes, which come every few seconds and would outnumber all other traces.</summary>
    private static bool IsTraced(PathString path) =>
        !path.StartsWithSegments("/health") && !path.StartsWithSegments("/metrics") && !path.StartsWithSegments("/bootstrap");
}
