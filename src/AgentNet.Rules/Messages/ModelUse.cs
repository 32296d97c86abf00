using AgentNet.People;
using AgentNet.Tenants;

namespace AgentNet.Messages;

internal sealed partial class ModelUse
{
    public string Tenant => TenantId.TenantOf(TaskId);

    /// <summary>The hash of the person, which is the same after they are forgotten.</summary>
    public string Mark => IsForgotten ? Person : PersonId.MarkOf(Person);

    public bool IsReservation => Step.EndedAt == 0;

    public void Forget(string tenant, string person)
    {
        if (IsForgotten || Person != person || Tenant != tenant) return;

        Person = Mark;
        IsForgotten = true;
        Labels.Clear();
    }
}
