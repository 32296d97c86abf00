namespace AgentNet.Balancing;

/// <summary>The strategies by which agents are chosen for tasks: one of those that are included, or one that the program adds.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class BalancingOptions
{
    /// <summary>The strategy of all capabilities that have none of their own. See docs/deploy/balancing.md.</summary>
    public string Default { get; set; } = LeastLoaded.StrategyName;

    /// <summary>Strategies for single capabilities, such as AgentNet:Balancing:Capabilities:translate=round-robin.</summary>
    public Dictionary<string, string> Capabilities { get; set; } = [];
}
