namespace AgentNet.Gateway.Access.Threats;

internal static class ThreatHosting
{
    public static IServiceCollection AddThreatMonitor(this IServiceCollection services) => services
        .AddSingleton<ThreatMonitor>()
        .AddSingleton<ThreatAlerts>().AddHostedService(provider => provider.GetRequiredService<ThreatAlerts>());

    /// <summary>Counts requests, and refuses suspended callers. A middleware would run too early: some endpoints sign in their callers themselves.</summary>
    public static TBuilder WithThreatMonitor<TBuilder>(this TBuilder endpoints)
        where TBuilder : IEndpointConventionBuilder
    {
        endpoints.Finally(endpoint =>
        {
            var next = endpoint.RequestDelegate!;
            var monitor = endpoint.ApplicationServices.GetRequiredService<ThreatMonitor>();
            endpoint.RequestDelegate = http => monitor.CountRequest(http.User) is { } remaining ? RefuseAsync(http, remaining) : next(http);
        });
        return endpoints;
    }

    private static Task RefuseAsync(HttpContext http, TimeSpan remaining)
    {
        var seconds = (long)Math.Ceiling(remaining.TotalSeconds);
        var message = $"You are suspended, since many of your requests were refused or you sent far more than usual. Try again in {seconds} s.";
        return RequestLimit.RefuseForAsync(http, seconds, new Problem(ThreatMonitor.SuspendedCode, message));
    }
}
