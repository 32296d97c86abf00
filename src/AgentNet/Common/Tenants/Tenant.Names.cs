using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.People;

namespace AgentNet.Tenants;

/// <summary>
/// Decides when a name is a stored one. Users can write the prefix of a tenant and the mark of a person too, and agents build names from their input.
/// So code that works for a person cannot use the stored names of others.
/// </summary>
public sealed partial class Tenant
{
    private bool _usesStoredNames;

    /// <summary>Whether this is an agent whose names must not lead to other people or tenants.</summary>
    internal bool IsConfined => (Person != "" || _work is { ChecksNames: true }) && !IsRestricted && !_usesStoredNames;

    /// <summary>Accepts stored names until the returned object is disposed. Use it only for names that the network has stored itself.</summary>
    internal IDisposable UseStoredNames() => (IsConfined ? With(Name, Person, roles: null, _work, usesStoredNames: true) : this).Resume();

    /// <summary>Returns a name with its tenant, for what people share within it, such as a key of shared state.</summary>
    internal string EnterShared(string name) => AddTenant(name);

    /// <summary>Whether a key of shared state is listed. A person without a tenant is no operator, and neither is their agent.</summary>
    internal bool Lists(string key) => Name == "" && (IsRestricted || IsConfined) ? TenantId.TenantOf(key) == "" : Includes(key);

    private static AgentNetException RefuseStored(string name, string owner) => new(
        Problem.NotAllowed,
        $"'{name}' has the form of a name that is stored for {owner}, so this task cannot use it. Choose another name. "
        + "An agent that needs the data of others uses it inside CurrentPerson.Suppress().");

    private static (string Tenant, string Mark) OwnerOf(string conversation) => (TenantId.TenantOf(conversation), PersonId.FindInAgent(conversation));

    /// <summary>Adds the tenant to an id. A person without a tenant cannot reach a tenant's id: they find nothing, and their agent gets an error.</summary>
    private string AddTenant(string id)
    {
        if (Name != "" || id.IndexOf('~') is not (> 0 and var end)) return TenantId.Add(Name, id);
        if (IsConfined && TenantId.IsValid(id[..end])) throw RefuseStored(id, "a tenant");
        return IsRestricted ? $"~{id}" : id;
    }

    /// <summary>Returns the stored name of a conversation. Only a person's own names are never taken for stored ones.</summary>
    private string ToStoredAgent(string agentId, string person)
    {
        var inTenant = TenantId.AddToAgent(Name, agentId);
        return person != "" && (IsRestricted || !PersonId.HasMark(inTenant))
            ? TenantId.AddToAgent(Name, PersonId.AddToAgent(MarkOf(person), TenantId.RemoveFromAgent(Name, agentId)))
            : inTenant;
    }

    /// <summary>Returns the stored name of a conversation, and refuses that of another person or tenant.</summary>
    /// <param name="tenant">The tenant of the task. An operator names it in the id.</param>
    private string EnterAgent(string agentId, string person, string tenant)
    {
        var stored = ToStoredAgent(agentId, person);
        if (IsRestricted || _usesStoredNames || (person == "" && !IsConfined) || !AgentId.IsConversation(stored)) return stored;

        if (agentId.IndexOf('@') == agentId.Length - 1) throw new AgentNetException("invalid-request", $"'{agentId}' lacks the name of a thread after the '@'.");

        var owner = OwnerOf(stored);
        var isOwn = (owner.Tenant == Name || owner.Tenant == tenant) && (owner.Mark == MarkOf(person) || owner.Mark == Mark);
        return isOwn || (_work?.Task.Agent is { } own && AgentId.IsConversation(own) && owner == OwnerOf(own))
            ? stored
            : throw RefuseStored(agentId, owner.Mark == "" ? "a tenant" : "another user");
    }

    /// <summary>Refuses a new id that another person or one of their sub-tasks would get, which would then find it taken.</summary>
    private void CheckNewId(string id, string person)
    {
        if (IsConfined && PersonId.FindInTask(id) is not "" and var mark && mark != Mark && mark != MarkOf(person) && _work?.Task.Id.Contains(mark) != true)
            throw RefuseStored(id, "another user");
    }

    private string MarkOf(string person) => person == Person ? Mark : PersonId.MarkOf(person);
}
