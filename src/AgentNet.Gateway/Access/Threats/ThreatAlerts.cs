using System.Diagnostics.Metrics;
using AgentNet.Audit;
using AgentNet.Telemetry;
using Microsoft.Extensions.Logging;

namespace AgentNet.Gateway.Access.Threats;

/// <summary>Reports a threat in the log, the metrics and the audit log.</summary>
internal sealed class ThreatAlerts(GatewayOptions options, AgentNetOptions node, AuditLog audit, IMeterFactory meters, ILogger<ThreatAlerts> logger)
    : IHostedService
{
    private readonly Counter<long> _threats =
        meters.Create(AgentNetMetrics.Name).CreateCounter<long>("agentnet.threats", "{alert}", "Alerts about many refusals or a surge of requests.");

    public void Raise(Threat threat, Caller caller, string tenant, bool isSuspended)
    {
        var consequence = isSuspended ? $"The caller is suspended for {options.Threats.SuspendFor}" : "No caller is suspended";
        logger.LogWarning("Unusual behaviour of {Caller}: {Evidence}. {Consequence}. See `agentnet audit`.", $"{caller}", threat.Evidence, consequence);

        // A label must have few values, so the metric names only clients from the settings.
        var client = caller.Kind == CallerKind.Client ? caller.Id : caller.Application ?? "";
        Count(1, threat.Kind, client);

        // The audit log stores a hash of what follows the '@'.
        var target = caller.Kind == CallerKind.Person ? $"person@{caller.Id}" : "";
        audit.Record(new AuditEntry($"threats.{threat.Kind}", target, isSuspended ? ThreatMonitor.SuspendedCode : AuditEntry.Done)
        {
            Client = caller.Kind == CallerKind.Token ? caller.Id : client,
            Tenant = tenant,
            Role = caller.Kind == CallerKind.UnnamedKey ? caller.Id : "",
        });
    }

    /// <summary>Prometheus notices the first increase only if the counter existed before it.</summary>
    public Task StartAsync(CancellationToken cancellationToken)
    {
        foreach (var client in options.Clients.Keys.Concat(node.HostedWorkers.Keys).Append(""))
        {
            Count(0, Threat.Refusals, client);
            Count(0, Threat.Surge, client);
        }

        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private void Count(long alerts, string kind, string client) => _threats.Add(alerts, new("kind", kind), new("client", client));
}
