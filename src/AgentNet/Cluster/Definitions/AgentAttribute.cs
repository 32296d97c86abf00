using AgentNet.Messages;

namespace AgentNet;

/// <summary>Makes a class an agent: its methods with <see cref="CapabilityAttribute"/> do tasks.</summary>
[AttributeUsage(AttributeTargets.Class, Inherited = false)]
public sealed class AgentAttribute(string name) : Attribute
{
    /// <summary>The name of the pool. Its agents are "name-1", "name-2" and so on, and its threads "name@alice".</summary>
    public string Name { get; } = name;

    public string Version { get; init; } = "1.0.0";

    public string[] Tags { get; init; } = [];

    /// <summary>The number of agents in the whole cluster, until `agentnet scale` changes it. By default 4, or one for each node if there are more.</summary>
    public int Instances
    {
        get;
        init => (field, StatesInstances) = (value, true);
    } = 4;

    /// <summary>The maximum number of tasks that one agent does at the same time.</summary>
    public int MaxConcurrency { get; init; } = 256;

    /// <summary>Entries that clients can search by, each as "name=value", such as "region=eu".</summary>
    public string[] Metadata { get; init; } = [];

    public AgentKind Kind { get; init; }

    /// <summary>The share of tasks that each agent gets under the strategies weighted-random and weighted-round-robin, compared to others.</summary>
    public int Weight { get; init; } = 1;

    internal bool StatesInstances { get; private init; }
}
