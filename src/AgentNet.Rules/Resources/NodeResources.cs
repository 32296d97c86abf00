using AgentNet.Messages;
using AgentNet.Tasks;

namespace AgentNet.Resources;

/// <summary>The resources of each node, and how much of them the running tasks have reserved.</summary>
internal sealed class NodeResources
{
    private readonly ResourceLedger _ledger = new();
    private readonly HashSet<string> _freed = [];
    private IReadOnlyDictionary<string, IReadOnlyList<ResourceAmount>> _nodes = new Dictionary<string, IReadOnlyList<ResourceAmount>>();

    /// <summary>The reservation of each node that has one. It may have ended since the coordinator's last check.</summary>
    public Dictionary<string, NodeReservation> Reservations { get; } = [];

    /// <param name="nodes">The resources of each node that has any, by its id.</param>
    public void SeeNodes(IReadOnlyDictionary<string, IReadOnlyList<ResourceAmount>> nodes) => _nodes = nodes;

    /// <summary>Reserves what a task needs on the node of its attempt, or releases it.</summary>
    /// <param name="sign">1 to reserve, -1 to release.</param>
    public void Reserve(OpenTask task, int sign)
    {
        if (task.Attempt is not { } attempt) return;

        foreach (var need in task.Needs)
        {
            if (sign < 0) _freed.Add(need.Name);
            _ledger.Add(task, attempt.ResourceNode, need.Name, sign * need.Amount);
        }
    }

    /// <summary>Whether a node has room for a task now.</summary>
    public bool HasRoom(OpenTask task, string node)
    {
        if (FindReservation(node) is not { } reservation || reservation.Admits(task)) return HasFree(task, node);

        return task.Needs.All(need => HasRoom(task, node, need, kept: ResourceAmount.Find(reservation.Example.Needs, need.Name)));
    }

    /// <summary>Whether running tasks leave enough for a task, even if the node is reserved for another.</summary>
    public bool HasFree(OpenTask task, string node) => task.Needs.All(need => HasRoom(task, node, need));

    /// <summary>Whether a node has enough for a task that runs there alone.</summary>
    public bool Covers(string node, OpenTask task) => _nodes.TryGetValue(node, out var resources) && ResourceAmount.Cover(resources, task.Needs);

    public bool IsReserved(string node) => FindReservation(node) is not null;

    /// <summary>Returns a filter for tasks that need a resource of which some was released, or null if there is none.</summary>
    public Func<OpenTask, bool>? TakeFreed()
    {
        if (_freed.Count == 0) return null;

        var freed = _freed.ToHashSet();
        _freed.Clear();
        return task => task.Needs.Any(need => freed.Contains(need.Name));
    }

    /// <summary>Explains for which resource a task waits, and what would help. Returns null if a node has room for it.</summary>
    public string? Explain(OpenTask task)
    {
        if (task.Needs.Count == 0 || _nodes.Keys.Any(node => HasRoom(task, node))) return null;

        var needs = string.Join(" and ", task.Needs);
        var able = _nodes.Where(node => ResourceAmount.Cover(node.Value, task.Needs)).Select(node => node.Key).ToList();
        if (able.Count == 0) return $"No running node has {needs}. The task starts when one joins that has it in AgentNet:Resources.";

        if (able.Exists(node => HasFree(task, node)))
            return $"The task needs {needs}, and what is free is reserved for a task with larger needs. It starts after that task, or when another node with {needs} joins.";

        // With several needs, the one that most nodes lack is the one to add.
        var full = task.Needs.MaxBy(need => able.Count(node => !HasRoom(task, node, need)));
        var (used, total) = (able.Sum(node => _ledger.UsedOf(node, full.Name)), able.Sum(node => ResourceAmount.Find(_nodes[node], full.Name)));
        var place = able.Count == 1 ? "the only node that has enough" : $"the {able.Count} nodes that have enough";
        return $"The task needs {needs}, and running tasks use {ResourceAmount.Format(used)} of {ResourceAmount.Format(total)} {full.Name} on {place}. "
            + (able.Exists(node => FindReservation(node)?.IsFor(task) == true)
                ? "A node is reserved for it, and it starts when enough tasks have ended there."
                : $"It starts when one of them has ended, or when another node with {needs} joins.");
    }

    public IEnumerable<ResourceUse> Summarize() =>
        from node in _nodes
        from resource in node.Value
        let used = _ledger.UsedOf(node.Key, resource.Name)
        select new ResourceUse { Node = node.Key, Name = resource.Name, Used = (double)used, Total = (double)resource.Amount };

    private NodeReservation? FindReservation(string node) => Reservations.GetValueOrDefault(node) is { IsWanted: true } reservation ? reservation : null;

    private bool HasRoom(OpenTask task, string node, ResourceAmount need, decimal kept = 0) =>
        _nodes.TryGetValue(node, out var resources) && _ledger.HasRoom(task, node, need, ResourceAmount.Find(resources, need.Name) - kept);
}
