using System.Collections.Immutable;
using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.Replication;

namespace AgentNet.Registry;

/// <summary>An immutable snapshot of the registry as this node knows it. Reading it costs nothing.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class RegistryView : IKnownAgents
{
    public static readonly RegistryView Empty =
        new([.. Enumerable.Repeat(AgentBucket.Empty, BucketKey<AgentBucket>.All.Length)]);

    private readonly ImmutableArray<AgentBucket> _buckets;
    private readonly Lazy<IReadOnlyList<RegisteredAgent>> _agents;
    private readonly Lazy<Dictionary<string, RegisteredAgent[]>> _byCapability;
    private readonly Lazy<Dictionary<string, RegisteredAgent[]>> _versionsByCapability;
    private readonly Lazy<ILookup<string, RegisteredAgent>> _byPool;
    private readonly Lazy<IReadOnlyList<RegisteredAgent>> _placed;

    private RegistryView(ImmutableArray<AgentBucket> buckets)
    {
        _buckets = buckets;
        _agents = new(() => [.. _buckets.SelectMany(bucket => bucket.Entries.Values).Where(agent => agent.Status != AgentStatus.Removed)]);
        _byPool = new(() => Agents.ToLookup(agent => agent.Name));
        _placed = new(() => [.. Agents.Where(agent => agent.Place != "")]);
        _byCapability = new(() => Agents
            .SelectMany(agent => agent.Capabilities, (agent, capability) => (agent, capability))
            .GroupBy(offer => offer.capability, offer => offer.agent)
            .ToDictionary(offers => offers.Key, offers => offers.ToArray()));
        _versionsByCapability = new(() => _byCapability.Value.ToDictionary(offers => offers.Key, offers => offers.Value.DistinctBy(agent => agent.DescriptorHash).ToArray()));
    }

    /// <summary>Whether a capability is only for the network itself. Its name begins with a dot, and it is in no list.</summary>
    public static bool IsInternal(string capability) => capability.StartsWith('.');

    public IEnumerable<RegisteredAgent> Agents => _agents.Value;

    public RegisteredAgent? Find(string id) => _buckets[BucketKey<AgentBucket>.For(id).Number].Entries.GetValueOrDefault(id);

    /// <summary>Finds one agent of a pool. All agents of a pool have the same description.</summary>
    public RegisteredAgent? FindPool(string name) =>
        Find($"{name}-1") is { Status: not AgentStatus.Removed } first && first.Name == name ? first : GetPool(name).FirstOrDefault();

    public IEnumerable<RegisteredAgent> GetPool(string name) => _byPool.Value[name];

    /// <summary>The number of agents that a pool should have; 0 until its first agent has registered.</summary>
    public int SizeOf(string pool) => Find($"{pool}-1")?.PoolSize ?? 0;

    /// <summary>Whether an agent should stop because its pool has been made smaller.</summary>
    public bool IsSurplus(string id) => SizeOf(AgentId.PoolOf(id)) is > 0 and var size && AgentId.NumberOf(id) > size;

    public IReadOnlyCollection<string> Capabilities => [.. _byCapability.Value.Keys.Where(name => !IsInternal(name))];

    public IEnumerable<RegisteredAgent> Offering(string capability) => _byCapability.Value.GetValueOrDefault(capability, []);

    /// <summary>Returns one agent for each different description of the agents that offer a capability.</summary>
    internal RegisteredAgent[] VersionsOffering(string capability) => _versionsByCapability.Value.GetValueOrDefault(capability, []);

    /// <summary>The agents that operators have put on a node, which may be gone by now.</summary>
    internal IReadOnlyList<RegisteredAgent> Placed => _placed.Value;

    public RegistryView With(int number, AgentBucket bucket) => new(_buckets.SetItem(number, bucket));

    internal RegistryView With(RegisteredAgent agent, DateTimeOffset now)
    {
        var number = BucketKey<AgentBucket>.For(agent.Id).Number;
        return With(number, _buckets[number].With(agent, now));
    }

    /// <summary>Adds the entries of a bucket that are new or newer.</summary>
    internal RegistryView Merge(int number, AgentBucket bucket) => With(number, _buckets[number].Merge(bucket));
}
