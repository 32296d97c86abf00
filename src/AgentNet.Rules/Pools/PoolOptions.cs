namespace AgentNet.Pools;

/// <summary>The size of a pool of this program, in the section "AgentNet:Pools:NAME".</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class PoolOptions
{
    /// <summary>The number of agents on all nodes together: "3", or a range such as "1..10", within which it follows the number of waiting tasks.</summary>
    public string Instances { get; set; } = "";
}
