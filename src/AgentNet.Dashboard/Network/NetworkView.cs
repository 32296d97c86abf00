using AgentNet.Agents;
using AgentNet.Gateway.Cluster;
using AgentNet.Messages;
using AgentNet.Node.Diagnosis;
using AgentNet.Registry;
using AgentNet.Workflows;

namespace AgentNet.Dashboard.Network;

/// <summary>An agent with its status and the statistics of its tasks.</summary>
internal sealed record AgentView(RegisteredAgent Agent, AgentStatus Status, string? NodeName, WorkStatistics? Work = null)
{
    private static readonly string[] BuiltIn = ["-push", "-questions", "-replay", "-workflows"];

    public string Id => Agent.Id;

    public string Pool => Agent.Name;

    public long Running => Work is null ? 0 : Work.Running - Work.WaitingRunning;

    /// <summary>Whether the library has added the agent to a program, and not the program itself.</summary>
    public bool IsBuiltIn => Array.Exists(BuiltIn, suffix => Pool == Agent.Service + suffix)
        && Agent.Capabilities.Any(capability => capability.StartsWith('.') || capability == WorkflowAgent.Capability);

    /// <summary>Whether lists leave the agent out at first. One that gets no tasks is always shown.</summary>
    public bool IsFolded => IsBuiltIn && Status == AgentStatus.Active;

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

    private ILookup<string, WorkStatistics> WorkByPool => field ??= GroupWork();

    public DateTimeOffset At => Health.At;

    /// <summary>The coordinator's last answer; null before the first one.</summary>
    public Statistics? Statistics => Health.Statistics;

    /// <summary>Whether a language model writes the answers of this agent, pool or conversation.</summary>
    public bool IsModel(string? agent) => agent is not null && Agents.FirstOrDefault(one => one.Id == agent || one.Pool == agent || one.Pool == AgentId.PoolOf(agent))?.IsModel == true;

    /// <summary>Returns the counts of a pool: those of its agents, also of removed ones, and of its conversations, which are counted under its name.</summary>
    public IEnumerable<WorkStatistics> FindWork(string pool) => WorkByPool[pool];

    /// <summary>The agents that programs have added themselves.</summary>
    public IEnumerable<AgentView> OwnAgents => Agents.Where(agent => !agent.IsBuiltIn);

    /// <summary>The name of a node, or the address of one that has left.</summary>
    public string NameOf(string? node) => FindName(node) ?? node?.Split('#')[0] ?? "";

    /// <summary>Returns null for a node that has left.</summary>
    public string? FindName(string? node) => Members.FirstOrDefault(member => member.Node == node)?.Name;

    private ILookup<string, WorkStatistics> GroupWork()
    {
        var pools = Agents.Select(agent => agent.Pool).ToHashSet();
        return (Statistics?.Agents ?? []).ToLookup(work => pools.Contains(work.Name) ? work.Name : AgentId.PoolOf(work.Name));
    }
}
