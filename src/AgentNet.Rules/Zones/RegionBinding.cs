using AgentNet.Messages;
using AgentNet.Tenants;

namespace AgentNet.Zones;

/// <summary>Writes the region of a parent or a tenant into a request, so that the task keeps it in the journal, in its sleep and in its retries.</summary>
internal static class RegionBinding
{
    /// <summary>Returns the region to which the tenant of a task is bound, or an empty text.</summary>
    public static string OfTenant(TaskRequest request, IReadOnlyDictionary<string, TenantOptions>? tenants) =>
        tenants is { Count: > 0 } ? tenants.GetValueOrDefault(TenantId.TenantOf(request.Id))?.Region ?? "" : "";

    /// <summary>Binds a request, or returns a problem if it names another region itself.</summary>
    public static Problem? Inherit(TaskRequest request, string region)
    {
        if (region == "" || region == request.Region) return null;
        if (request is { Region: not "", InheritsRegion: false })
        {
            return new Problem(
                Problem.NotAllowed, $"The task asks for the region '{request.Region}', but its tenant or parent is bound to '{region}'. Leave out the region.");
        }

        request.Region = region;
        request.InheritsRegion = true;
        return null;
    }
}
