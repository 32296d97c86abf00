using AgentNet.Common;
using AgentNet.Diagnosis;
using AgentNet.Gateway;
using AgentNet.Gateway.Cluster;
using AgentNet.Node;
using AgentNet.Registry;
using Akka.Actor;
using Akka.Cluster;
using Microsoft.Extensions.Logging;

namespace AgentNet.Dashboard.Network;

/// <summary>Reads what all pages show, once for all of them: every second while a page is open, and every five otherwise.</summary>
internal sealed class NetworkMonitor(
    [OfNode] ActorSystem system,
    AgentRegistry registry, NetworkDiagnosis diagnosis, AgentNetOptions node, NodeReleases nodes, ClusterLog log, TimeProvider clock,
    ILogger<NetworkMonitor> logger)
{
    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan TimeBetweenIdleReadings = TimeSpan.FromSeconds(5);

    /// <summary>Raised after each reading.</summary>
    public event Action? Changed;

    public NetworkView Now { get; private set; } = NetworkView.Empty;

    public ClusterLog Log => log;

    /// <summary>Whether this node can show anything.</summary>
    public bool IsMember => Akka.Cluster.Cluster.Get(system) is { IsTerminated: false, SelfMember.Status: MemberStatus.Up };

    public void Start(CancellationToken stopping)
    {
        log.Follow(system);
        _ = RunAsync(stopping);
    }

    public async Task RunAsync(CancellationToken stopping)
    {
        using var timer = new PeriodicTimer(Tick, clock);
        do
        {
            if (Changed is null && clock.GetUtcNow() - Now.At < TimeBetweenIdleReadings) continue;

            try
            {
                Now = await ReadAsync(stopping);
                Changed?.Invoke();
            }
            catch (Exception error) when (!stopping.IsCancellationRequested)
            {
                logger.LogWarning(error, "The dashboard could not read the cluster, and tries again: {Reason}", error.Message);
            }
        }
        while (await timer.WaitForNextTickAsync(stopping));
    }

    private async Task<NetworkView> ReadAsync(CancellationToken stopping)
    {
        var health = await diagnosis.ReadAsync(stopping, withFailures: Changed is not null);
        var releases = await nodes.FindAsync(TimeSpan.Zero, stopping);
        var members = ClusterEndpoints.View(Akka.Cluster.Cluster.Get(system), registry).Members
            .Select(member => member with { Release = releases.GetValueOrDefault(member.Node) })
            .Select(member => member.WithDrained(health.Statistics?.DrainedNodes ?? []).WithUse(health.Statistics?.Resources ?? [])).OrderBy(member => member.Name, StringComparer.Ordinal).ToList();
        if (health.Statistics is { } statistics && statistics.Epoch != Now.Statistics?.Epoch) log.AddCoordinator(statistics, members);

        var work = (health.Statistics?.Agents ?? []).ToDictionary(work => work.Name);
        return new NetworkView(
            health,
            members,
            [.. health.Agents
                .Select(one => new AgentView(one.Agent, one.Status, registry.NodeNameOf(one.Agent), work.GetValueOrDefault(one.Agent.Id)))
                .OrderBy(agent => agent.Pool, StringComparer.Ordinal).ThenBy(agent => agent.Id.Length).ThenBy(agent => agent.Id, StringComparer.Ordinal)],
            registry.View,
            [.. NodeFile.FindRunning(node.DataFolder).Where(other => other.Name != node.Name).Select(other => new Uri(other.Url, $".{DashboardHosting.Path}/").ToString())]);
    }
}
