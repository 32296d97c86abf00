using AgentNet.Messaging;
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

    /// <summary>Whether the network has admitted this exchange, for whose answer a caller waits. A copy of the request does not keep this.</summary>
    internal bool IsAdmitted { get; set; }

    /// <summary>Whether the id was created for this one submission, so that no stored task can have it. A copy of the request does not keep this.</summary>
    internal bool HasNewId { get; set; }

    /// <summary>Set if the sender has looked the id up already. A copy of the request does not keep this.</summary>
    internal FreeId? FreeId { get; set; }

    /// <summary>The JSON of the call that this question is about, which is stored beside it. A copy of the request does not keep this.</summary>
    internal byte[]? ApprovalCall { get; set; }

    internal bool IsQuestion => Capability == OpenTask.QuestionCapability;

    /// <summary>Whether this is a question for others, such as the approval of the person's own refund, or a message between agents.</summary>
    internal bool IsHiddenFromPerson => IsQuestion ? Addressee != ToPerson : DurableMessage.Is(this);

    /// <summary>Limits this task to what the work that asks for it may use. Its own lists can only be narrower.</summary>
    internal void Narrow(CapabilityList? only, CapabilityList? may)
    {
        Only = CapabilityList.Intersect(only, Only);
        May = CapabilityList.Intersect(may, May);
    }

    /// <summary>Returns the stored id of a task that the input names. A person's own ids are stored with their mark.</summary>
    internal string FindStoredId(string namedId)
    {
        var id = TenantId.Add(TenantId.TenantOf(Id), namedId);
        return Person != "" && PersonId.AddToTask(PersonId.MarkOf(Person), id) is var own && Dependencies.Contains(own) ? own : id;
    }
}
