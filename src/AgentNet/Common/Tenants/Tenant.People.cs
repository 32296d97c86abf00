using AgentNet.Messages;
using AgentNet.People;

namespace AgentNet.Tenants;

/// <summary>The person for whom the current code works within its tenant. See docs/secure/people.md.</summary>
public sealed partial class Tenant
{
    // Other messages may contain the text of an exception, or the name of a node.
    private static readonly string[] ExplainedProblems =
        ["timed-out", "deadline-passed", "dependency-failed", "dependency-skipped", "budget-exceeded", "file-too-large", "caller-gone", Problem.CapReached];

    /// <summary>The owner of the tasks and conversations that the current code begins. Empty if there is none.</summary>
    internal string Person { get; }

    /// <summary>Whether the code acts as the person, and reaches only what is theirs. An agent that works on the person's task is not restricted.</summary>
    internal bool IsRestricted { get; }

    internal IReadOnlyList<string> Roles { get; }

    /// <summary>See <see cref="PersonId"/>.</summary>
    internal string Mark { get; }

    private bool ChangesNothing => Name == "" && Person == "";

    internal IDisposable ActAs(string person, IReadOnlyList<string> roles) =>
        With(Name, person, roles, _work is null ? null : _work with { Person = "", IsRequest = true }, usesStoredNames: false).Resume();

    internal IDisposable WithoutPerson() => Person == "" && _work is null
        ? (IsUndecided ? new Tenant(Name, "", roles: null) { Key = Key } : this).Resume()
        : With(Name, "", roles: null, _work is null ? null : _work with { Person = "" }, usesStoredNames: !IsRestricted).Resume();

    /// <summary>Whether a task exists for the current code.</summary>
    internal bool Sees(TaskRequest task, WorkOrigin? origin) =>
        !IsRestricted || (task.Person == Person && TenantId.TenantOf(task.Id) == Name && !task.IsHiddenFromPerson && origin is not { IsHidden: true });

    /// <summary>Refuses what belongs to the whole tenant, such as signals, while the code acts as a person.</summary>
    /// <param name="action">Such as "send signals".</param>
    internal void RefusePerson(string action)
    {
        if (IsRestricted)
            throw new AgentNetException(Problem.NotAllowed, $"A user cannot {action}. An application does it itself, inside CurrentPerson.Suppress().");
    }

    /// <summary>Returns the stored id of a task or batch that the current code submits.</summary>
    internal string EnterNew(string id) => AddTenant(IsRestricted ? PersonId.AddToTask(Mark, id) : id);

    /// <summary>Returns why a task or an attempt has failed. A person gets only the code of most problems.</summary>
    /// <param name="goesOn">Whether this is the last problem of a task that is still open.</param>
    private Problem? LeaveFailure(Problem? problem, bool goesOn = false)
    {
        if (!IsRestricted || problem is null || ExplainedProblems.Contains(problem.Code)) return Leave(problem);

        var message = goesOn ? "The task is waiting, and will continue."
            : problem.Code == "cancelled" ? "The task was cancelled."
            : problem.IsFiltered ? "The language model declined to answer, or its content filter blocked a text."
            : "The agent could not finish this. Try again later.";
        return new Problem(problem) { Message = message };
    }

    private string LeaveNode(string node) => IsRestricted ? "" : node;
}
