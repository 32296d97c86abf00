namespace AgentNet.Balancing;

/// <summary>The balancing strategies of this program, as configured.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class BalancingStrategies(AgentNetOptions options, IEnumerable<IBalancingStrategy> own, Random? random = null)
    : StrategyChoice(options.Balancing, own, random);
