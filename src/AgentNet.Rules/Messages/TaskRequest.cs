using AgentNet.People;
using AgentNet.Tasks;
using AgentNet.Tenants;

namespace AgentNet.Messages;

public sealed partial class TaskRequest
{
    /// <summary>The addressee of a question for the person of its task.</summary>
    internal const string ToPerson = "person";

    /// <summary>The beginning of an addressee that is a role.</summary>
    internal const string ToRole = "role:";

    internal bool IsQuestion => Capability == OpenTask.QuestionCapability;

    /// <summary>Whether this is a question for others, such as the approval of the person's own refund.</summary>
    internal bool IsHiddenFromPerson => IsQuestion && Addressee != ToPerson;

    /// <summary>Returns the stored id of a task that the input names. A person's own ids are stored with their mark.</summary>
    internal string FindStoredId(string namedId)
    {
        var id = TenantId.Add(TenantId.TenantOf(Id), namedId);
        return Person != "" && PersonId.AddToTask(PersonId.MarkOf(Person), id) is var own && Dependencies.Contains(own) ? own : id;
    }
}
