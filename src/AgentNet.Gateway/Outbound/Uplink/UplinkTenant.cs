using System.Text;
using AgentNet.People;

namespace AgentNet.Gateway.Outbound.Uplink;

/// <summary>The tenant and person that a task of the other network has here. Each network has its own names: "acme" there is not "acme" here.</summary>
internal static class UplinkTenant
{
    /// <summary>Returns "factory.acme" for the uplink "factory" and the task "acme~order-7"; empty for a task without a tenant.</summary>
    public static string Of(string uplink, string taskId)
    {
        // Earlier versions send the tenant only as a part of the id.
        var tenant = TenantId.TenantOf(taskId);
        if (tenant == "") return "";

        var name = $"{uplink}.{tenant}";
        if (name.Length <= TenantId.MaxLength) return name;

        var hash = TaskIds.Hash(Encoding.UTF8.GetBytes(name));
        return $"{name[..(TenantId.MaxLength - hash.Length - 1)]}.{hash}";
    }

    /// <summary>Returns "factory|42" for the uplink "factory" and the person "42"; empty without a person.</summary>
    public static string PersonOf(string uplink, string? person) => string.IsNullOrEmpty(person) ? ""
        : $"{uplink}|{person}" is var id && PersonId.IsValid(id) ? id
        : $"{uplink}|{PersonId.MarkOf(person)}";
}
