using AgentNet.Common.Tenants;
using AgentNet.Messages;

namespace AgentNet.Tenants;

/// <summary>The limits of the client for whose request the current code runs.</summary>
public sealed partial class Tenant
{
    /// <summary>Null outside of the node's own routes.</summary>
    internal KeyLimits? Key { get; private init; }

    /// <param name="key">Null for code that applies the limits itself.</param>
    internal IDisposable UseKey(KeyLimits? key) => (key == Key ? this : new Tenant(Name, Person, IsRestricted ? Roles : null)
    {
        _work = _work, _usesStoredNames = _usesStoredNames, IsDetached = IsDetached, IsUndecided = IsUndecided, Obstacle = Obstacle, Key = key,
    }).Resume();

    /// <summary>Returns a task without what it has produced, if the client may not read that.</summary>
    private TaskInfo HideResult(TaskInfo task) => task is { Result: null, Progress: null } || Key?.MayRead(task.Request) != false
        ? task
        : new TaskInfo(task) { Result = null, Progress = null };
}
