using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Security.Claims;
using AgentNet.State;
using AgentNet.Telemetry;

namespace AgentNet.Gateway.Access;

/// <summary>Counts the requests that were refused to each client: as a metric of this node, and for all nodes in shared state.</summary>
internal sealed class ClientRefusals : BackgroundService
{
    public const string KeyPrefix = SystemNames.RefusedRequestsKeyPrefix;

    private static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<string, long> _unreported = [];
    private readonly GatewayOptions _options;
    private readonly SharedState _state;
    private readonly Counter<long> _refused;

    public ClientRefusals(GatewayOptions options, SharedState state, IMeterFactory meters)
    {
        (_options, _state) = (options, state);
        _refused = meters.Create(AgentNetMetrics.Name).CreateCounter<long>("agentnet.requests.refused", "{request}", "Requests that were refused to a client.");

        // Prometheus notices the first increase only if the counter existed before it.
        foreach (var name in options.Clients.Keys.Append("")) _refused.Add(0, new KeyValuePair<string, object?>("client", name));
    }

    /// <summary>Counts a refusal. Only clients in the settings are told apart, since there may be any number of others.</summary>
    public void Count(ClaimsPrincipal client)
    {
        var name = client.Identity?.Name is { } given && _options.Clients.ContainsKey(given) ? given : "";
        _refused.Add(1, new KeyValuePair<string, object?>("client", name));
        if (name != "") _unreported.AddOrUpdate(name, 1, (_, count) => count + 1);
    }

    /// <summary>Returns the number of refusals on all nodes.</summary>
    public async Task<IReadOnlyDictionary<string, long>> SumAsync(CancellationToken cancellationToken)
    {
        await ReportAsync(cancellationToken);
        return (await _state.ListAsync(KeyPrefix, cancellationToken)).ToDictionary(entry => entry.Key[KeyPrefix.Length..], entry => entry.Count);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(ReportInterval);
        while (await timer.WaitForNextTickAsync(stoppingToken)) await ReportAsync(stoppingToken);
    }

    private async Task ReportAsync(CancellationToken cancellationToken)
    {
        foreach (var name in _unreported.Keys)
        {
            if (!_unreported.TryRemove(name, out var count)) continue;

            try
            {
                await _state.IncrementAsync(KeyPrefix + name, count, StateConsistency.Local, cancellationToken: cancellationToken);
            }
            catch (AgentNetException)
            {
                // This node has not joined its network yet, or has left it.
                _unreported.AddOrUpdate(name, count, (_, newer) => newer + count);
            }
        }
    }
}
