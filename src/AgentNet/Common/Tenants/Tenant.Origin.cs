using AgentNet.Common.Tenants;
using AgentNet.Messages;

namespace AgentNet.Tenants;

/// <summary>The work of the current code, which flows with it into all that it begins.</summary>
public sealed partial class Tenant
{
    private Work? _work;

    /// <summary>Whether an agent has left its origin behind on purpose.</summary>
    internal bool IsDetached { get; private init; }

    /// <summary>Whether the code runs for a task or a message.</summary>
    internal bool IsAtWork => _work is not null || IsDetached;

    /// <summary>The task or message on which the current code works, or null.</summary>
    internal TaskRequest? WorkedTask => _work?.Task;

    /// <summary>Works on a task or a message, for its tenant and its person.</summary>
    internal static IDisposable UseFor(string tenant, Work work) => new Tenant(tenant, work.Task.Person, null) { _work = work }.Resume();

    /// <summary>Works for the tenant and the person of a task, in code of the network that begins only sub-tasks.</summary>
    internal static IDisposable UseFor(TaskRequest task) => UseFor(TenantId.TenantOf(task.Id), new Work(task, Origin: null, PassesAll: false));

    /// <summary>Returns what work gets that the current code begins in this way, or null if no agent begins it.</summary>
    internal WorkOrigin? PassOn(Way way)
    {
        // Work that leaves its origin can still carry the text that was read.
        var origin = _work?.PassOn(way);
        if (UntrustedMark.Current?.All is { } read) (origin ??= new WorkOrigin { Tenant = Name }).Untrusted = read;
        return origin;
    }

    /// <summary>Limits a sub-task that an agent submits without its context. The coordinator knows the rest of its origin.</summary>
    internal void LimitSubTask(TaskRequest task)
    {
        if (_work is { PassesAll: true, Task: var parent } && !task.IsQuestion) task.Narrow(parent.Only, parent.May);
    }

    /// <summary>Keeps only the tenant, and the restrictions of code that acts as a person, until the returned object is disposed.</summary>
    internal IDisposable Detach() =>
        new Tenant(Name, IsRestricted ? Person : "", IsRestricted ? Roles : null)
            { _usesStoredNames = IsAtWork, IsDetached = IsAtWork, Obstacle = Obstacle }.Resume();

    private Tenant With(string name, string person, IReadOnlyList<string>? roles, Work? work, bool usesStoredNames) =>
        new(name, person, roles) { _work = work, _usesStoredNames = usesStoredNames, IsDetached = IsDetached, Key = Key };
}
