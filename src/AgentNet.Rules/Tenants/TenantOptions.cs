using System.ComponentModel.DataAnnotations;

namespace AgentNet.Tenants;

/// <summary>The share and limits of a tenant, such as AgentNet:Tenants:acme:Weight=3. All nodes need the same settings, since any of them may become the coordinator.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class TenantOptions
{
    /// <summary>While tenants wait for the same agents, one with the weight 3 gets three times as many tasks done as one with the weight 1.</summary>
    [Range(1, 1_000_000)]
    public int Weight { get; set; } = 1;

    /// <summary>The maximum number of tasks that run at the same time. Further tasks wait.</summary>
    [Range(1, int.MaxValue)]
    public int? MaxRunning { get; set; }

    /// <summary>The maximum number of open tasks, running and waiting. Further tasks are refused with tenant-full.</summary>
    [Range(1, int.MaxValue)]
    public int? MaxOpen { get; set; }

    /// <summary>The only region in which new tasks of the tenant may run. See docs/deploy/regions.md.</summary>
    public string? Region { get; set; }
}
