using AgentNet.Messages;

namespace AgentNet.Balancing;

/// <summary>The balancing strategy of each capability.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public class StrategyChoice
{
    // Names of the same strategies in other products.
    private static readonly Dictionary<string, string> Aliases = new(StringComparer.OrdinalIgnoreCase)
    {
        ["least-connections"] = LeastLoaded.StrategyName,
        ["least-requests"] = LeastLoaded.StrategyName,
        ["least_conn"] = LeastLoaded.StrategyName,
        ["leastconn"] = LeastLoaded.StrategyName,
        ["round_robin"] = "round-robin",
        ["roundrobin"] = "round-robin",
        ["random"] = "weighted-random",
    };

    private readonly List<IBalancingStrategy> _known;
    private readonly NamedSettings<IBalancingStrategy> _byCapability;
    private readonly IBalancingStrategy _default;

    public StrategyChoice(BalancingOptions options, IEnumerable<IBalancingStrategy> own, Random? random = null)
    {
        random ??= Random.Shared;
        _known =
        [
            .. own, new LeastLoaded(), new RoundRobin(), new WeightedRoundRobin(), new WeightedRandom(random), new CapabilityScore(random), new Fastest(),
        ];
        _default = Read("Default", options.Default);
        _byCapability = new(options.Capabilities.Select(setting => KeyValuePair.Create(setting.Key, Read($"Capabilities:{setting.Key}", setting.Value))));

        IBalancingStrategy Read(string key, string name) =>
            Find(name) ?? throw new AgentNetException("invalid-setting", $"AgentNet:Balancing:{key} is '{name}'. Known are {Names}.");
    }

    /// <summary>The names of all strategies, for error messages.</summary>
    public string Names => string.Join(", ", _known.Select(strategy => strategy.Name).Distinct());

    /// <summary>Finds a strategy by its name or an alias; null when there is none.</summary>
    public IBalancingStrategy? Find(string name) =>
        FindExactly(name) ?? (Aliases.TryGetValue(name, out var usual) ? FindExactly(usual) : null);

    /// <summary>Returns the strategy that the request names, or else the one of its capability.</summary>
    public IBalancingStrategy For(TaskRequest request) => (request.Strategy == "" ? null : Find(request.Strategy)) ?? For(request.Capability);

    public IBalancingStrategy For(string capability) => _byCapability.Find(capability) ?? _default;

    private IBalancingStrategy? FindExactly(string name) => _known.Find(strategy => strategy.Name.Equals(name, StringComparison.OrdinalIgnoreCase));
}
