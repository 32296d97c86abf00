using AgentNet.Resources;

namespace AgentNet.Tasks;

/// <summary>Waiting tasks with equal requirements: if no agent can take one of them, the others are skipped. Their tenants take turns.</summary>
internal sealed class WaitingLine(TaskLimits limits, bool keepsOrder)
{
    private readonly Dictionary<long, OpenTask> _waiting = [];
    private readonly Dictionary<string, TenantTasks> _tenants = [];

    // The share is the number of tasks that a tenant has had, divided by its weight. The lowest one is next, and of equal ones the first that came.
    private readonly PriorityQueue<TenantTasks, (double Share, long Number)> _turns = new();
    private double _share;
    private long _lastTurn;

    public bool IsEmpty => _waiting.Count == 0;

    public IEnumerable<TenantTasks> Tenants => _tenants.Values.Where(tenant => !tenant.IsEmpty);

    /// <summary>Null unless smaller tasks have overtaken the line since its last task started.</summary>
    public NodeReservation? Reservation { get; set; }

    public bool Contains(OpenTask task) => _waiting.ContainsKey(task.Info.Number);

    public TenantTasks? Find(string tenant) => _tenants.GetValueOrDefault(tenant);

    /// <summary>Returns the tasks of the tenant whose turn it is, or null if all tenants have reached their limits.</summary>
    public TenantTasks? FindNext()
    {
        while (_turns.TryPeek(out var first, out _))
        {
            if (!first.IsEmpty) return limits.IsFull(first.Tenant) ? FindNextBelowLimit() : first;

            _turns.Dequeue();
            _tenants.Remove(first.Tenant);
        }

        return null;
    }

    public bool Add(OpenTask task, long now)
    {
        if (!_waiting.TryAdd(task.Info.Number, task)) return false;

        if (!_tenants.TryGetValue(task.Tenant, out var tenant))
        {
            // A tenant that returns continues where the others are. Otherwise it would get all that it has missed.
            _tenants.Add(task.Tenant, tenant = new(task.Tenant, _waiting, keepsOrder));
            _turns.Enqueue(tenant, (_share, ++_lastTurn));
        }

        tenant.Add(task, now);
        return true;
    }

    public bool Remove(OpenTask task)
    {
        if (!_waiting.Remove(task.Info.Number)) return false;

        _tenants[task.Tenant].Remove(task);
        return true;
    }

    /// <summary>Ends the turn of a tenant, because one of its tasks has started.</summary>
    public void EndTurn(TenantTasks tenant)
    {
        Reservation = null;
        _turns.Remove(tenant, out _, out var turn);
        _share = Math.Max(_share, turn.Share);
        _turns.Enqueue(tenant, (_share + (1.0 / limits.WeightOf(tenant.Tenant)), ++_lastTurn));
    }

    private TenantTasks? FindNextBelowLimit() => _turns.UnorderedItems
        .Where(turn => !turn.Element.IsEmpty && !limits.IsFull(turn.Element.Tenant)).OrderBy(turn => turn.Priority).FirstOrDefault().Element;
}
