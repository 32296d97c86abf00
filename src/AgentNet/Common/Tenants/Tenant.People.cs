using AgentNet.Messages;
using AgentNet.People;

namespace AgentNet.Tenants;

/// <summary>The person for whom the current code works within its tenant. See docs/secure/people.md.</summary>
public sealed partial class Tenant
{
    // Other messages may contain the text of an exception, or the name of a node.
    private static readonly string[] ExplainedProblems =
        ["timed-out", "deadline-passed", "dependency-failed", "dependency-skipped", "budget-exceeded", Problem.CapReached];

    /// <summary>The owner of the tasks and conversations that the current code begins. Empty if there is none.</summary>
    internal string Person { get; }

    /// <summary>Whether the code acts as the person, and reaches only what is theirs. An agent that works on the person's task is not restricted.</summary>
    internal bool IsRestricted { get; }

    internal IReadOnlyList<string> Roles { get; }

    /// <summary>See <see cref="PersonId"/>.</summary>
    internal string Mark { get; }

    private bool ChangesNothing => Name == "" && Person == "";

    internal IDisposable ActAs(string person, IReadOnlyList<string> roles) => new Tenant(Name, person, roles).Resume();

    internal IDisposable WithoutPerson() => Person == "" ? Resume() : new Tenant(Name, "", null) { _usesStoredNames = !IsRestricted }.Resume();

    /// <summary>Whether a task exists for the current code.</summary>
    internal bool Sees(TaskRequest task) => !IsRestricted || (task.Person == Person && TenantId.TenantOf(task.Id) == Name && !task.IsHiddenFromPerson);

    /// <summary>Refuses what belongs to the whole tenant, such as signals, while the code acts as a person.</summary>
    /// <param name="action">Such as "send signals".</param>
    internal void RefusePerson(string action)
    {
        if (IsRestricted)
            throw new AgentNetException(Problem.NotAllowed, $"A person cannot {action}. An application does it itself, inside CurrentPerson.Suppress().");
    }

    /// <summary>Returns the stored id of a task or batch that the current code submits.</summary>
    internal string EnterNew(string id) => AddTenant(IsRestricted ? PersonId.AddToTask(Mark, id) : id);

    /// <summary>Returns why a task or an attempt has failed. A person gets only the code of most problems.</summary>
    private Problem? LeaveFailure(Problem? problem) => IsRestricted && problem is not null && !ExplainedProblems.Contains(problem.Code)
        ? new Problem(problem) { Message = problem.Code == "cancelled" ? "The task was cancelled." : "The agent could not finish this. Try again later." }
        : Leave(problem);

    private string LeaveNode(string node) => IsRestricted ? "" : node;
}
