namespace AgentNet.Agents;

/// <summary>The agents that this program hosts.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class AgentCatalog
{
    private readonly Dictionary<string, AgentDefinition> _agents = [];

    public IEnumerable<AgentDefinition> Agents => _agents.Values;

    /// <summary>Capabilities that this program lacks because of its settings, each with a sentence that says what it needs.</summary>
    public IDictionary<string, string> Unavailable { get; } = new Dictionary<string, string>();

    public void Add(AgentDefinition agent)
    {
        if (!_agents.TryAdd(agent.Name, agent))
            throw new ArgumentException($"There is an agent '{agent.Name}' already ({_agents[agent.Name].Descriptor.Type}). Give this one another name.");
    }

    /// <summary>The agent behind an id such as "greeter-1" or "greeter@alice".</summary>
    public AgentDefinition? Find(string agentId) => _agents.GetValueOrDefault(AgentId.PoolOf(agentId));
}
