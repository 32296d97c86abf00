using AgentNet.Gateway.Http;
using Semver;

namespace AgentNet.Gateway.Api.Agents;

/// <summary>Selects the agents that match all parameters of a request.</summary>
internal sealed class AgentFilter
{
    public static readonly ApiParameter[] Parameters =
    [
        ApiParameter.Text("capability", "Only agents that offer this capability."),
        ApiParameter.Text("name", "The name of a pool, or the id of an agent."),
        ApiParameter.Text("tag", "Tags that an agent must have, separated by commas."),
        ApiParameter.Text("anyTag", "Tags of which an agent must have at least one, separated by commas."),
        ApiParameter.Text("status", "One status or several, separated by commas, or any. Without it only active agents are listed."),
        ApiParameter.Text("version", "A range such as >=1.2.0 <2.0.0."),
        ApiParameter.Text("node", "The name of a node, such as n1."),
        ApiParameter.Text("kind", "Kinds of agents, separated by commas: agent, worker, tool and service."),
        ApiParameter.Text("type", "The class of the agent, or the type that a worker reports."),
        ApiParameter.Text("region", "The same as metadata=region:NAME."),
        ApiParameter.Text("metadata", "Metadata that agents must have, such as owner:alice, separated by commas."),
        ApiParameter.Text("availability", "healthy, unhealthy, unknown (no health check) or offline. Several are separated by commas."),
    ];

    private readonly AgentRegistry _registry;
    private readonly TaskRequest _work;
    private readonly List<string> _anyTag;
    private readonly List<AgentStatus> _statuses;
    private readonly string _node;
    private readonly List<AgentKind> _kinds;
    private readonly List<Availability> _availabilities;
    private readonly string _type;
    private readonly List<(string Name, string Value)> _metadata;

    public AgentFilter(Query query, AgentRegistry registry)
    {
        _registry = registry;
        _work = new TaskRequest { Capability = query.Text("capability"), Agent = query.Text("name"), Tags = { query.List("tag") }, VersionRange = query.Text("version") };
        if (_work.VersionRange != "" && !SemVersionRange.TryParse(_work.VersionRange, out _))
            throw Query.Invalid($"version is '{_work.VersionRange}'. Write a range like '>=1.2.0 <2.0.0'.");

        _anyTag = [.. query.List("anyTag")];
        _node = query.Text("node");
        _type = query.Text("type");
        _kinds = [.. query.Words<AgentKind>("kind")];
        _availabilities = [.. query.Words<Availability>("availability")];
        _metadata = [.. query.List("metadata").Select(entry => entry.Split([':', '='], 2) is [var name, var value]
            ? (name, value)
            : throw Query.Invalid($"metadata is '{entry}'. Write name:value, such as owner:alice."))];
        if (query.Text("region") is { Length: > 0 } region) _metadata.Add(("region", region));
        _statuses = query.Text("status") switch
        {
            "" => _availabilities.Count > 0 ? [.. Enum.GetValues<AgentStatus>()] : [AgentStatus.Active],
            "any" => [.. Enum.GetValues<AgentStatus>()],
            _ => [.. query.Words<AgentStatus>("status")],
        };
    }

    public bool Fits(RegisteredAgent agent) =>
        Balancing.AgentBalancer.Fits(agent, _work)
        && (_anyTag.Count == 0 || _anyTag.Any(agent.Tags.Contains))
        && (_node == "" || _node == agent.Node || _node == _registry.NodeNameOf(agent))
        && _statuses.Contains(_registry.StatusOf(agent))
        && (_availabilities.Count == 0 || _availabilities.Contains(_registry.AvailabilityOf(agent)));

    /// <summary>Checks the parameters that need the description of the agent, which may have to be read from the store.</summary>
    public async ValueTask<bool> FitsAsync(RegisteredAgent agent, DescriptorStore descriptors, CancellationToken cancellationToken)
    {
        if (_kinds.Count == 0 && _type == "" && _metadata.Count == 0) return true;

        var descriptor = await descriptors.GetAsync(agent, cancellationToken);
        return (_kinds.Count == 0 || _kinds.Contains(descriptor.KindOf(agent)))
            && (_type == "" || _type.Equals(descriptor.Type, StringComparison.OrdinalIgnoreCase))
            && _metadata.TrueForAll(entry => descriptor.Metadata.TryGetValue(entry.Name, out var value) && value == entry.Value);
    }
}
