using AgentNet.Common;
using AgentNet.Common.Compatibility;
using AgentNet.Storage;
using AgentNet.Tasks;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace AgentNet.Node;

/// <summary>Registers the health checks of a node, and tells them from those of the application.</summary>
internal static class NodeChecks
{
    public static void AddNodeChecks(this IServiceCollection services)
    {
        services.AddHealthChecks()
            .Add(new HealthCheckRegistration("node", Create<NodeHealthCheck>, failureStatus: null, tags: ["ready"]))
            .Add(new HealthCheckRegistration("coordinator", Create<CoordinatorHealthCheck>, failureStatus: null, tags: ["ready"]))
            .Add(new HealthCheckRegistration("database", Create<DatabaseHealthCheck>, failureStatus: null, tags: null));
        services.PostConfigure<HealthCheckServiceOptions>(AvoidTakenNames);
    }

    public static void RemoveFrom(HealthCheckServiceOptions options)
    {
        foreach (var check in options.Registrations.Where(IsOurs).ToList()) options.Registrations.Remove(check);
    }

    /// <summary>Runs each check of the node only until it has passed, so that a later fault of the network neither fails nor delays a probe.</summary>
    public static void LimitToStartup(HealthCheckServiceOptions options)
    {
        foreach (var check in options.Registrations.Where(IsOurs))
        {
            var create = check.Factory;
            StartupCheck? limited = null;
            check.Factory = services => LazyInitializer.EnsureInitialized(ref limited, () => new StartupCheck(
                create(services),
                services.GetRequiredService<NodeWait>(),
                services.GetRequiredService<AgentNetOptions>()));
        }
    }

    // Names must be unique, and many applications have a check named "database".
    private static void AvoidTakenNames(HealthCheckServiceOptions options)
    {
        var taken = options.Registrations.Where(check => !IsOurs(check)).Select(check => check.Name).ToHashSet(StringComparer.OrdinalIgnoreCase);
        foreach (var check in options.Registrations.Where(check => IsOurs(check) && taken.Contains(check.Name))) check.Name = $"agentnet-{check.Name}";
    }

    private static bool IsOurs(HealthCheckRegistration check) => check.Factory.Method.DeclaringType == typeof(NodeChecks);

    private static TCheck Create<TCheck>(IServiceProvider services) => ActivatorUtilities.GetServiceOrCreateInstance<TCheck>(services);

    private sealed class StartupCheck(IHealthCheck inner, NodeWait wait, AgentNetOptions options) : IHealthCheck
    {
        private volatile bool _hasPassed;

        // A program for 0.2 relies on a second instance getting no traffic, unless its settings ask for the wait.
        private bool PassesWhileWaiting =>
            options.Has(Change.WaitingNodePassesProbes) || options.WaitForStore == true || options.UsesStoreDiscovery;

        public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
        {
            if (wait.IsWaiting && !PassesWhileWaiting) return HealthCheckResult.Unhealthy(NodeWait.Status);

            // A hosting platform stops the old instance only once the new one passes its probe.
            if (wait.IsWaiting) _hasPassed = true;
            if (_hasPassed) return HealthCheckResult.Healthy(wait.IsWaiting ? NodeWait.Status : null);

            var result = await inner.CheckHealthAsync(context, cancellationToken);
            if (result.Status != HealthStatus.Unhealthy) _hasPassed = true;
            return result;
        }
    }
}
