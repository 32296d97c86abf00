using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Tenants;

namespace AgentNet.Dashboard.People;

/// <summary>A person with their tenant. The same id in two tenants is two people.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record Customer(string Id, string Tenant)
{
    /// <summary>Returns null without an id.</summary>
    internal static Customer? Of(string? id, string? tenant) => string.IsNullOrWhiteSpace(id) ? null : new Customer(id, tenant ?? "");

    internal static Customer? Of(TaskInfo task) => Of(task.Owner, TenantId.TenantOf(task.Request.Id));

    /// <summary>Returns the address of a page that shows only what belongs to this person.</summary>
    internal string LinkTo(string page) => $"{page}?person={Uri.EscapeDataString(Id)}{(Tenant == "" ? "" : $"&tenant={Uri.EscapeDataString(Tenant)}")}";

    /// <summary>Refuses names from an address that no person or tenant can have.</summary>
    internal Customer Check() => !PersonId.IsValid(Id) ? throw new AgentNetException("invalid-request", PersonId.Advice)
        : Tenant != "" && !TenantId.IsValid(Tenant) ? throw new AgentNetException("invalid-id", $"'{Tenant}' is not the name of a tenant.")
        : this;

    internal FindTasks Narrow(FindTasks query) => new(query) { Person = Check().Id, Tenant = Tenant, WithoutTenant = Tenant == "" };
}
