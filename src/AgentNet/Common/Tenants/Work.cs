using AgentNet.Messages;
using AgentNet.Messaging;
using AgentNet.Tasks;
using AgentNet.Tenants;

namespace AgentNet.Common.Tenants;

/// <summary>The task or message on which an agent works, and so the origin of all that its code begins. See docs/secure/origin.md.</summary>
/// <param name="Task">A message is described as the task that it would be if it were durable.</param>
/// <param name="Origin">What is known beside the request, or null.</param>
/// <param name="PassesAll">AgentNet:Tasks:PassOrigin.</param>
internal sealed record Work(TaskRequest Task, WorkOrigin? Origin, bool PassesAll)
{
    [Flags]
    private enum Parts
    {
        None = 0,
        Person = 1,
        Hiding = 2,
        Capabilities = 4,
        Region = 8,
        Budget = 16,
        All = Person | Hiding | Capabilities | Region | Budget,
    }

    /// <summary>The person whose request has led to this work, even if it does not belong to them. Empty if there is none.</summary>
    public string Person { get; init; } = Task.Person == "" ? Origin?.Person ?? "" : Task.Person;

    /// <summary>Whether the code acts as a person, so that what it begins is a new request of theirs.</summary>
    public bool IsRequest { get; init; }

    /// <summary>Whether names from the input are checked even without a person. The network's own agents use stored names.</summary>
    public bool ChecksNames => PassesAll && (!Task.Capability.StartsWith('.') || Task.Capability == DurableMessage.Capability);

    public static Work Of(AgentMessage message, bool passesAll)
    {
        var task = new TaskRequest
        {
            Id = TenantId.Add(message.Tenant, message.Id),
            Capability = DurableMessage.Capability,
            Agent = message.AgentId,
            May = message.May,
            Labels = { message.Origin?.Labels ?? [] },
        };
        message.Origin?.ApplyTo(task);
        return new Work(task, message.Origin, passesAll);
    }

    public WorkOrigin PassOn(Way way)
    {
        var parts = PassesAll ? Parts.All : ReleasedPartsOf(way);
        var origin = new WorkOrigin
        {
            Tenant = TenantId.TenantOf(Task.Id),
            Person = Person,
            KeepsPerson = Has(Parts.Person) && Person != "" && Person == Task.Person,
            IsHidden = Has(Parts.Hiding),
            Only = Has(Parts.Capabilities) ? Task.Only : null,
            May = Has(Parts.Capabilities) ? Task.May : null,
            Region = Has(Parts.Region) ? Task.Region : "",
            Budget = Has(Parts.Budget) ? Origin?.Budget : null,
            PayerId = Has(Parts.Budget) ? Origin?.PayerId ?? "" : "",
        };

        // The costs of labels are forgotten with their person.
        if (Has(Parts.Person)) origin.Labels.Add(TaskLabels.PassOn(Task.Labels));

        // Caps count each run of a schedule.
        if (!IsRequest && way != Way.Schedule) origin.Counted.Add(Origin?.Counted ?? [Task.Capability]);
        return origin;

        bool Has(Parts part) => (parts & part) != 0;
    }

    /// <summary>Returns what can travel without changing what programs for earlier releases do.</summary>
    private static Parts ReleasedPartsOf(Way way) => way switch
    {
        Way.Task => Parts.Person,
        Way.KeyedAgent => Parts.Person | Parts.Capabilities | Parts.Region,
        Way.DurableMessage => Parts.Person | Parts.Hiding | Parts.Capabilities,
        Way.Bid => Parts.All & ~Parts.Budget,
        _ => Parts.Hiding,
    };
}
