using AgentNet.Messages;

namespace AgentNet.Registry;

/// <summary>A change in the registry: an agent was added or removed, has moved, or has a new status, pool size or description.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record AgentChange(AgentChangeKind Kind, RegisteredAgent Agent, AgentStatus Status)
{
    internal bool IsSameAs(AgentChange? other) =>
        other is not null
        && (Status, Agent.Node, Agent.PoolSize, Agent.DescriptorHash) == (other.Status, other.Agent.Node, other.Agent.PoolSize, other.Agent.DescriptorHash);
}
