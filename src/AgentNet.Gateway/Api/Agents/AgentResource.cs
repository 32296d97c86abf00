using AgentNet.Common.Tenants;
using AgentNet.Gateway.Http;
using AgentNet.Gateway.Tasks;

namespace AgentNet.Gateway.Agents;

/// <summary>An agent with its capabilities. Its pool should have <see cref="PoolSize"/> agents.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record AgentResource(
    string Id, string Name, string Service, string? Type, string Version, AgentStatus Status, string Node, string? NodeName,
    IReadOnlyList<CapabilityResource> Capabilities, IReadOnlyList<string> Tags, int MaxConcurrency, int PoolSize)
{
    /// <summary>Its share of tasks under the weighted strategies, compared to others.</summary>
    public int Weight { get; init; } = 1;

    public AgentKind Kind { get; init; }

    public Availability Availability { get; init; }

    public DateTimeOffset? CreatedAt { get; init; }

    /// <summary>Now, unless the agent is disconnected. A connected worker may have been silent for up to 20 s.</summary>
    public DateTimeOffset? LastSeenAt { get; init; }

    /// <summary>How long a worker may be away before its tasks go to others.</summary>
    public long? AwayForMs { get; init; }

    /// <summary>The time until which its tasks stay with a worker that is disconnected.</summary>
    public DateTimeOffset? AwayUntil { get; init; }

    public IReadOnlyDictionary<string, string>? Metadata { get; init; }

    /// <summary>The address of a service that is called for each task.</summary>
    public string? Endpoint { get; init; }

    /// <summary>The address of the service's health check.</summary>
    public string? Health { get; init; }

    /// <summary>Statistics of its tasks. Only in the answer for a single agent.</summary>
    public WorkResource? Work { get; init; }

    public static AgentResource Of(RegisteredAgent agent, AgentRegistry registry, AgentDescriptor descriptor) => new(
        agent.Id, agent.Name, agent.IsWorker ? NodeId.Outside : agent.Service, descriptor.Type.OrNull(), agent.Version, registry.StatusOf(agent),
        agent.IsWorker ? NodeId.Outside : agent.Node, registry.NodeNameOf(agent),
        [.. descriptor.Capabilities.Select(CapabilityResource.Of)], agent.Tags, agent.MaxConcurrency,
        agent.IsWorker ? registry.View.GetPool(agent.Name).Count() : registry.View.SizeOf(agent.Name))
    {
        Weight = agent.EffectiveWeight,
        Kind = descriptor.KindOf(agent),
        Availability = registry.AvailabilityOf(agent),
        CreatedAt = agent.CreatedAt.ToTime(),
        LastSeenAt = registry.LastSeenOf(agent),
        AwayForMs = agent.AwayFor == 0 ? null : agent.AwayFor,
        AwayUntil = agent is { AwayFor: > 0, Status: AgentStatus.Disconnected } ? registry.LastSeenOf(agent)?.AddMilliseconds(agent.AwayFor) : null,
        Metadata = descriptor.Metadata.Count == 0 ? null : descriptor.Metadata,
        Endpoint = descriptor.Endpoint.OrNull(),
        Health = descriptor.Health.OrNull(),
    };
}
