using System.Text;

namespace AgentNet.Gateway.Uplink;

/// <summary>The tenant that a task of the other network has here. Each network names its own customers, so "acme" there is not "acme" here.</summary>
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
}
