using AgentNet.Gateway.Access;
using AgentNet.Node;
using AgentNet.Signals;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace AgentNet.Gateway.Http;

/// <summary>Runs when the application has mapped all its routes, before the server listens.</summary>
internal sealed class ApplicationStart(
    MappedRoutes mapped, AgentNetOptions node, KeylessAccess keyless, IOptions<HealthCheckServiceOptions> health,
    ILogger<ApplicationStart> log) : IStartupFilter
{
    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app =>
    {
        next(app);
        ShutdownTimeout.Check(app.ApplicationServices.GetRequiredService<IOptions<HostOptions>>().Value, node, log);
        keyless.Log();
        CheckWebhooks();

        // Without the node's probes, a fault of the network must not restart the application. Unless it has opted out, it waits for the node's start.
        if (!mapped.Parts.HasFlag(AgentNetRoutes.Health) && node.ManagementPort is null)
        {
            if (mapped.Group is null) NodeChecks.LimitToStartup(health.Value);
            else NodeChecks.RemoveFrom(health.Value);
        }

        if (!mapped.Parts.HasFlag(AgentNetRoutes.Api)) NodeFile.KeepWhileRunning(app.ApplicationServices, mapped);
        if (mapped.Group is null) return;

        var services = app.ApplicationServices;
        RouteClashes.Check(services.GetRequiredService<EndpointDataSource>().Endpoints, services.GetServices<MatcherPolicy>(), log);
    };

    private void CheckWebhooks()
    {
        foreach (var (name, webhook) in node.Webhooks)
        {
            if (!mapped.HasWebhooks)
                log.LogWarning("No route serves the webhook '{Name}'. Add app.MapAgentWebhooks(\"/hooks\") to the program.", name);
            else if (webhook is { Kind: WebhookOptions.Stripe, Events.Length: 0 })
                log.LogWarning("Each event of Stripe becomes the signal '{Signal}', even a failed payment. Set AgentNet:Webhooks:{Name}:Events.", webhook.Signal, name);
        }
    }
}
