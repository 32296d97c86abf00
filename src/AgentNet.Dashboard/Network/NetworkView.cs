using AgentNet.Agents;
using AgentNet.Gateway.Cluster;
using AgentNet.Messages;
using AgentNet.Node.Diagnosis;
using AgentNet.Registry;

namespace AgentNet.Dashboard.Network;

/// <summary>An agent with its status and the statistics of its tasks.</summary>
internal sealed record AgentView(RegisteredAgent Agent, AgentStatus Status, string? NodeName, WorkStatistics? Work = null)
{
    public string Id => Agent.Id;

    public string Pool => Agent.Name;

    public long Running => Work?.Running ?? 0;

    /// <summary>Whether it answers with a language model.</summary>
    public bool IsModel => Agent.Tags.Contains("model");

    /// <summary>Whether the agent gets no tasks until it is resumed.</summary>
    public bool IsPaused => Status is AgentStatus.Inactive or AgentStatus.Maintenance;

    /// <summary>Whether the agent gets no tasks until it recovers by itself.</summary>
    public bool IsFailing => Status is AgentStatus.Unhealthy or AgentStatus.Disconnected;
}

/// <summary>The network at one moment, as this node sees it. All open pages share it.</summary>
/// <param name="OtherDashboards">Where pages go on when this node dies.</param>
internal sealed record NetworkView(
    NetworkHealth Health, IReadOnlyList<MemberResource> Members, IReadOnlyList<AgentView> Agents, RegistryView Registry, IReadOnlyList<string> OtherDashboards)
{
    public static readonly NetworkView Empty = new(NetworkHealth.Unknown, [], [], RegistryView.Empty, []);

    public DateTimeOffset At => Health.At;

    /// <summary>The coordinator's last answer; null before the first one.</summary>
    public Statistics? Statistics => Health.Statistics;

    /// <summary>Whether a language model writes the answers of this agent, pool or conversation.</summary>
    public bool IsModel(string? agent) => agent is not null && Agents.FirstOrDefault(one => one.Id == agent || one.Pool == agent || one.Pool == AgentId.PoolOf(agent))?.IsModel == true;

    /// <summary>The name of a node, or the address of one that has left.</summary>
    public string NameOf(string? node) => Members.FirstOrDefault(member => member.Node == node)?.Name ?? node?.Split('#')[0] ?? "";
}
