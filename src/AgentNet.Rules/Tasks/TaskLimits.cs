using AgentNet.Caps;
using AgentNet.Messages;
using AgentNet.Tenants;
using AgentNet.Zones;

namespace AgentNet.Tasks;

/// <summary>The limits of capabilities and tenants, and how much of each is used. The settings of the coordinator's node count.</summary>
internal sealed class TaskLimits(TaskOptions options, IReadOnlyDictionary<string, TenantOptions> tenants)
{
    private readonly NamedSettings<int> _maxOfCapabilities = new(options.Limits);
    private readonly NamedSettings<TenantOptions> _tenants = new(tenants);
    private readonly bool _hasTenantLimits = tenants.Values.Any(tenant => tenant.MaxRunning is not null);
    private readonly Dictionary<Limited, int> _running = [];
    private readonly Dictionary<string, int> _openByTenant = [];
    private readonly SortedDictionary<string, long> _storedSleepers = new(StringComparer.Ordinal);
    private readonly HashSet<Limited> _freed = [];

    /// <summary>The number of sleeping tasks that only the store has, by their tenants. They count as open tasks of the tenant.</summary>
    public IDictionary<string, long> StoredSleepers => _storedSleepers;

    public long StoredSleeperCount { get; private set; }

    /// <summary>The undelivered events of questions. They have a limit of their own, so that a failing handler closes no chat.</summary>
    public int OpenEvents { get; private set; }

    public ResourceCaps Quotas { get; set; } = new(new Dictionary<string, CapOptions>());

    public int WeightOf(string tenant) => _tenants.Find(tenant)?.Weight ?? 1;

    public int? MaxOpenOf(string tenant) => _tenants.Find(tenant)?.MaxOpen;

    public string RegionOfTenant(TaskRequest request) => RegionBinding.OfTenant(request, tenants);

    public void CountOpen(OpenTask task, int change)
    {
        if (QuestionEvents.Is(task.Request)) OpenEvents += change;
        else if (_tenants.Find(task.Tenant)?.MaxOpen is not null) _openByTenant[task.Tenant] = _openByTenant.GetValueOrDefault(task.Tenant) + change;
    }

    public void CountStoredSleepers(string tenant, long change)
    {
        StoredSleeperCount += change;
        var count = _storedSleepers.GetValueOrDefault(tenant) + change;
        if (count > 0) _storedSleepers[tenant] = count;
        else _storedSleepers.Remove(tenant);
    }

    public void CountRunning(OpenTask task, int change)
    {
        foreach (var limited in LimitsOf(task))
        {
            if (change < 0 && IsFull(limited)) _freed.Add(limited);
            _running[limited] = _running.GetValueOrDefault(limited) + change;
        }
    }

    public bool IsFull(OpenTask task) => IsAtLimit(task) || Quotas.IsFull(task);

    /// <summary>Whether its capability or its tenant runs as many tasks as it may.</summary>
    public bool IsAtLimit(OpenTask task) => LimitsOf(task) is [_, ..] limits && Array.Exists(limits, IsFull);

    public bool IsFull(string tenant) => _hasTenantLimits && IsFull(new Limited(Tenant: tenant));

    /// <summary>Returns a filter for tasks that have waited for a limit which has room again, or null if there is none.</summary>
    public Func<OpenTask, bool>? TakeFreed()
    {
        _freed.RemoveWhere(IsFull);
        if (_freed.Count == 0) return null;

        var freed = _freed.ToHashSet();
        _freed.Clear();
        return task => Array.Exists(LimitsOf(task), freed.Contains);
    }

    /// <summary>Explains the limit for which a task waits, and how to raise it. Returns null if there is none.</summary>
    public string? Explain(OpenTask task) => Array.Find(LimitsOf(task), IsFull) switch
    {
        { Tenant.Length: > 0 } full => Explain(full, $"Tenant '{full.Tenant}'", $"Tenants:{full.Tenant}:MaxRunning"),
        { Capability.Length: > 0 } full => Explain(full, $"'{full.Capability}'", $"Tasks:Limits:{full.Capability}"),
        _ => Quotas.Explain(task),
    };

    /// <summary>Checks whether the tenants of new tasks may have more open ones.</summary>
    /// <param name="factor">How many times the usual limit is allowed.</param>
    public Problem? CheckOpen(IEnumerable<TaskRequest> added, long factor)
    {
        if (_tenants.IsEmpty) return null;

        foreach (var (tenant, count) in added.CountBy(request => TenantId.TenantOf(request.Id)))
        {
            if (_tenants.Find(tenant)?.MaxOpen * factor is { } max && _openByTenant.GetValueOrDefault(tenant) + _storedSleepers.GetValueOrDefault(tenant) is var open && open + count > max)
                return new Problem("tenant-full", $"Tenant '{tenant}' has {open} open tasks, and its limit is {max}. {Advise(count, max)}");
        }

        return null;
    }

    /// <summary>Returns what to do about tasks for which there is no room.</summary>
    internal static string Advise(int count, long max) =>
        count > max ? $"No task was accepted. Submit the {count} tasks in smaller batches." : "No task was accepted. Submit again when some have ended.";

    private string Explain(Limited full, string name, string setting) =>
        $"{name} has reached its limit of running tasks, {MaxOf(full)}. To allow more, raise AgentNet:{setting}.";

    private bool IsFull(Limited limited) => _running.GetValueOrDefault(limited) >= MaxOf(limited);

    private Limited[] LimitsOf(OpenTask task)
    {
        if (_maxOfCapabilities.IsEmpty && !_hasTenantLimits) return [];

        return Array.FindAll<Limited>([new(task.Request.Capability), new(Tenant: task.Tenant)], limited => MaxOf(limited) is not null);
    }

    private int? MaxOf(Limited limited) => limited.Tenant != "" ? _tenants.Find(limited.Tenant)?.MaxRunning
        : _maxOfCapabilities.Find(limited.Capability) is > 0 and var max ? max : null;

    private readonly record struct Limited(string Capability = "", string Tenant = "");
}
