using AgentNet.Messages;
using AgentNet.Resources;
using AgentNet.Tasks;
using AgentNet.Tenants;

namespace AgentNet.Caps;

/// <summary>The quotas of tenants: how much of a resource their running tasks may reserve, on all nodes together.</summary>
internal sealed class ResourceCaps(IReadOnlyDictionary<string, CapOptions> options)
{
    private readonly ResourceLedger _ledger = new();
    private readonly ILookup<string, Quota> _byResource = Cap.Select(options, cap => cap.Resources.Count > 0)
        .SelectMany(cap => cap.Options.Resources, (cap, resource) => new Quota(cap, ResourceAmount.ReadSetting(resource)!.Value))
        .ToLookup(quota => quota.Limit.Name);

    /// <summary>Refuses new tasks that need more than the whole quota.</summary>
    public Problem? Check(IEnumerable<TaskRequest> added) => _byResource.Count == 0 ? null : (
        from task in added
        from use in FindUses(TenantId.TenantOf(task.Id), ResourceAmount.ReadAll(task.Needs))
        where use.Need.Amount > use.Quota.Limit.Amount
        select new Problem("quota-too-small", $"{use.Describe()} Ask for less, or raise {use.Quota.Setting}.")).FirstOrDefault();

    public bool Limits(OpenTask task) => task.Needs.Count > 0 && _byResource.Count > 0 && FindUses(task.Tenant, task.Needs).Any();

    /// <param name="sign">1 to reserve, -1 to release.</param>
    public void Reserve(OpenTask task, int sign)
    {
        if (task.Attempt is null || !Limits(task)) return;

        foreach (var need in task.Needs) _ledger.Add(task, task.Tenant, need.Name, sign * need.Amount);
    }

    public bool IsFull(OpenTask task) => Limits(task) && FindFull(task) is not null;

    public string? Explain(OpenTask task) => FindFull(task) is { } full
        ? $"{full.Describe()} Its running tasks use {ResourceAmount.Format(_ledger.UsedOf(task.Tenant, full.Need.Name))}. "
            + $"To allow more, raise {full.Quota.Setting}."
        : null;

    private Use? FindFull(OpenTask task) =>
        FindUses(task.Tenant, task.Needs).FirstOrDefault(use => !_ledger.HasRoom(task, task.Tenant, use.Need, use.Quota.Limit.Amount));

    private IEnumerable<Use> FindUses(string tenant, IReadOnlyList<ResourceAmount> needs) =>
        from need in needs
        from quota in _byResource[need.Name]
        where quota.Cap.FindKey(tenant, mark: "") is not null
        select new Use(need, quota);

    private sealed record Quota(Cap Cap, ResourceAmount Limit)
    {
        public string Setting => $"AgentNet:Caps:{Cap.Name}:Resources:{Limit.Name}";
    }

    private sealed record Use(ResourceAmount Need, Quota Quota)
    {
        public string Describe() => $"The task needs {Need}, and its tenant has a quota of {Quota.Limit}.";
    }
}
