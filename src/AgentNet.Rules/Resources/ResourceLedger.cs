using AgentNet.Tasks;

namespace AgentNet.Resources;

/// <summary>
/// What running tasks have reserved of the resources of each owner: a node, or a tenant. While a task waits for its sub-tasks, they can use what it has
/// reserved. Otherwise they could wait for it forever.
/// </summary>
internal sealed class ResourceLedger
{
    private readonly Dictionary<(string Owner, string Name), decimal> _used = [];
    private readonly Dictionary<(OpenTask Task, string Owner, string Name), Reservation> _reservations = [];

    /// <param name="amount">Negative to release.</param>
    public void Add(OpenTask task, string owner, string name, decimal amount) => Change(task, owner, name, amount, ofSubTasks: 0);

    public decimal UsedOf(string owner, string name) => _used.GetValueOrDefault((owner, name));

    public bool HasRoom(OpenTask task, string owner, ResourceAmount need, decimal limit)
    {
        var more = need.Amount;
        for (var parent = task.Parent; parent is not null && more > 0; parent = parent.Parent)
        {
            var reserved = _reservations.GetValueOrDefault((parent, owner, need.Name));
            more = (reserved with { OfSubTasks = reserved.OfSubTasks + more }).Total - reserved.Total;
        }

        return more == 0 || UsedOf(owner, need.Name) + more <= limit;
    }

    private void Change(OpenTask? task, string owner, string name, decimal own, decimal ofSubTasks)
    {
        if (task is null)
        {
            var used = UsedOf(owner, name) + ofSubTasks;
            if (used == 0) _used.Remove((owner, name));
            else _used[(owner, name)] = used;
            return;
        }

        var before = _reservations.GetValueOrDefault((task, owner, name));
        var after = new Reservation(before.Own + own, before.OfSubTasks + ofSubTasks);
        if (after == default) _reservations.Remove((task, owner, name));
        else _reservations[(task, owner, name)] = after;
        if (after.Total != before.Total) Change(task.Parent, owner, name, own: 0, after.Total - before.Total);
    }

    /// <summary>What a task and its sub-tasks have reserved of one resource of an owner.</summary>
    private readonly record struct Reservation(decimal Own, decimal OfSubTasks)
    {
        public decimal Total => Math.Max(Own, OfSubTasks);
    }
}
