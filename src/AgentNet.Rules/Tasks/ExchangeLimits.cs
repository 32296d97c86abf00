using System.Runtime.InteropServices;
using AgentNet.Agents;

namespace AgentNet.Tasks;

/// <summary>
/// Limits the exchanges of conversations by the memory of the nodes. Sharding spreads the conversations of a program evenly over its nodes, and the
/// coordinator learns the node only afterwards. So the nodes of a program have one limit together.
/// </summary>
/// <param name="findService">Returns the program of a pool or capability, or "" if that is unknown.</param>
/// <param name="findNodes">Returns the nodes of a program that take work.</param>
internal sealed class ExchangeLimits(TaskOptions options, Func<string, string> findService, Func<string, IEnumerable<string>> findNodes)
{
    // A tenant may have as many callers waiting as there is room left. So a single tenant gets half of the room, and leaves some to others.
    private const int RoomForCallers = 4;

    private readonly Dictionary<string, int> _limitsOfNodes = [];
    private readonly Dictionary<string, long> _limitsOfServices = [];
    private readonly Dictionary<string, int> _workingByPool = [];
    private readonly Dictionary<string, int> _callsByConversation = [];
    private readonly HashSet<OpenTask> _awaited = [];
    private readonly Dictionary<string, int> _awaitedByPool = [];
    private readonly Dictionary<(string Pool, string Tenant), int> _awaitedByTenant = [];
    private bool _hasFreed;

    public void SeeLimit(string node, int limit) => _limitsOfNodes[node] = limit;

    /// <summary>Updates the limits when nodes change, and stops counting the callers of exchanges that wait for a person.</summary>
    public void Refresh(HashSet<string> members)
    {
        _limitsOfServices.Clear();
        foreach (var node in _limitsOfNodes.Keys.Where(node => !members.Contains(node))) _limitsOfNodes.Remove(node);
        foreach (var task in _awaited.Where(task => task.Info.PausedSince > 0).ToList()) CountAwaited(task, -1);
    }

    public void CountOpen(OpenTask task, int change)
    {
        if (task is { IsConversation: true, IsBegunByAgent: true }) Add(_callsByConversation, task.Request.Agent, change);
        if (change < 0 && _awaited.Count > 0) CountAwaited(task, -1);
    }

    /// <summary>Counts an exchange that runs. While it waits for sub-tasks it does not count, or the conversations that it calls could not answer.</summary>
    public void CountWorking(OpenTask task, int change)
    {
        if (!task.IsConversation) return;

        Add(_workingByPool, PoolOf(task), change);
        _hasFreed |= change < 0;
    }

    /// <summary>Counts an exchange for whose answer a caller waits. The next coordinator does not know these, and begins to count again.</summary>
    public void CountAwaited(OpenTask task, int change)
    {
        if (!(change > 0 ? _awaited.Add(task) : _awaited.Remove(task))) return;

        Add(_awaitedByPool, PoolOf(task), change);
        Add(_awaitedByTenant, (PoolOf(task), task.Tenant), change);
    }

    /// <summary>Whether an exchange has stopped working since the last call.</summary>
    public bool TakeFreed()
    {
        var hasFreed = _hasFreed;
        _hasFreed = false;
        return hasFreed;
    }

    /// <summary>
    /// Whether an exchange must wait for a place. A conversation needs none while it has a task that an agent has begun beside its sub-tasks, since that
    /// agent may hold a place and wait for the answer.
    /// </summary>
    public bool IsFull(OpenTask task) => task.IsConversation && !_callsByConversation.ContainsKey(task.Request.Agent)
        && findService(PoolOf(task)) is var service && Sum(_workingByPool, service) >= LimitOf(service);

    /// <summary>Returns how many conversations the program of an exchange answers at a time.</summary>
    public long LimitOf(OpenTask task) => LimitOf(findService(PoolOf(task)));

    public string? Explain(OpenTask task) => IsFull(task)
        ? $"The nodes answer as many threads as they may, {LimitOf(task)}. "
            + "Start more nodes, or raise AgentNet:Tasks:MaxExchangesPerNode."
        : null;

    /// <summary>Explains why there is no room for another caller. Returns null if there is.</summary>
    public string? ExplainCallers(OpenTask task, int pending)
    {
        var service = findService(PoolOf(task));
        var all = Sum(_awaitedByPool, service) + pending;
        var pools = _awaitedByPool.Keys.Where(pool => findService(pool) == service);
        var own = pools.Sum(pool => _awaitedByTenant.GetValueOrDefault((pool, task.Tenant))) + pending;
        return own < (RoomForCallers * LimitOf(service)) - all ? null : $"{own} messages are being answered or wait, and the nodes have no room for more.";
    }

    private static string PoolOf(OpenTask task) => task.IsConversation ? AgentId.PoolOf(task.Request.Agent) : task.Request.Capability;

    private static void Add<TKey>(Dictionary<TKey, int> counts, TKey key, int change)
        where TKey : notnull
    {
        if ((CollectionsMarshal.GetValueRefOrAddDefault(counts, key, out _) += change) == 0) counts.Remove(key);
    }

    private int Sum(Dictionary<string, int> byPool, string service) => byPool.Sum(pool => findService(pool.Key) == service ? pool.Value : 0);

    /// <summary>The smallest node decides, since it gets as many conversations as the others.</summary>
    private long LimitOf(string service)
    {
        if (_limitsOfServices.TryGetValue(service, out var known)) return known;

        var limits = findNodes(service).Select(node => _limitsOfNodes.GetValueOrDefault(node, options.ExchangeLimit)).ToList();
        return _limitsOfServices[service] = limits.Count == 0 ? options.ExchangeLimit : (long)limits.Count * limits.Min();
    }
}
