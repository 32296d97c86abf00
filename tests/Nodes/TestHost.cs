using AgentNet;
using AgentNet.Registry;
using AgentNet.Tenants;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Support;

/// <summary>Creates and starts the host of a node, with the settings that all tests share.</summary>
internal static class TestHost
{
    // Each host would otherwise watch all files in the folder of the tests.
    private static readonly string[] Arguments = ["--hostBuilder:reloadConfigOnChange=false"];

    public static HostApplicationBuilder CreateBuilder(string folder, params (string Key, string Value)[] settings) =>
        Configure(Host.CreateApplicationBuilder(Arguments), folder, settings);

    /// <summary>The host listens on a free port.</summary>
    public static WebApplicationBuilder CreateWebBuilder(string folder, params (string Key, string Value)[] settings) =>
        Configure(WebApplication.CreateBuilder([.. Arguments, "--urls=http://127.0.0.1:0"]), folder, settings);

    /// <summary>Starts a node outside of the test's tenant, which its background work would inherit.</summary>
    public static async Task StartNodeAsync(this IHost host)
    {
        using (Tenant.UseAll()) await host.StartAsync();
    }

    /// <summary>Waits until the node accepts tasks, and all its agents are in the registry.</summary>
    public static async Task UntilReadyAsync(this IHost host)
    {
        var health = host.Services.GetRequiredService<HealthCheckService>();
        await Wait.UntilAsync(FindProblemsAsync, problems => problems.Count == 0);

        // A node is ready with one agent of each pool, but tests name the others too.
        var registry = host.Services.GetRequiredService<AgentRegistry>();
        var service = host.Services.GetRequiredService<AgentNetOptions>().Service;
        await Wait.UntilAsync(() => FindIncompletePools(registry.View, service), incomplete => incomplete.Count == 0);

        async Task<List<string>> FindProblemsAsync()
        {
            using var network = Tenant.UseAll();
            var report = await health.CheckHealthAsync(check => check.Tags.Contains("ready"));
            return [.. report.Entries.Where(check => check.Value.Status == HealthStatus.Unhealthy).Select(check => $"{check.Key}: {check.Value.Description}")];
        }
    }

    // Only those of the node's own service: another one may have left a part of a pool behind, until it is forgotten.
    private static List<string> FindIncompletePools(RegistryView view, string service) =>
    [
        .. from agent in view.Agents
           where !agent.IsWorker && agent.Service == service
           group agent.Id by agent.Name into pool
           let size = view.SizeOf(pool.Key)
           where size == 0 || pool.Count() < size
           select $"{string.Join(' ', pool.Order())} of {size}",
    ];

    private static T Configure<T>(T builder, string folder, (string Key, string Value)[] settings)
        where T : IHostApplicationBuilder
    {
        var all = new Dictionary<string, string?> { ["AgentNet:DataFolder"] = folder };
        foreach (var (key, value) in settings) all[key] = value;
        foreach (var (key, value) in TestDefaults.Settings) all.TryAdd(key, value);

        // Tests of threads expect the form that new programs store, also if they name the oldest defaults.
        all.TryAdd("AgentNet:CompactConversations", "true");

        // Nothing is killed here, and the machine may be busy.
        all.TryAdd("akka:cluster:failure-detector:acceptable-heartbeat-pause", "10s");

        // A node that stops does not wait for tasks that no test finishes.
        if (!all.ContainsKey("AgentNet:TimeToFinish")) all.TryAdd("akka:coordinated-shutdown:phases:service-requests-done:timeout", "1s");

        // The first node stops last, and has no node to hand its agents to. If it has only just started, it would try for 10 s.
        if (!all.Keys.Any(key => key is "AgentNet:Join" or "AgentNet:Seeds:0"))
            all.TryAdd("akka:coordinated-shutdown:phases:cluster-sharding-shutdown-region:timeout", "2s");

        builder.Logging.ClearProviders();
        builder.Configuration.AddInMemoryCollection(all);
        return builder;
    }
}
