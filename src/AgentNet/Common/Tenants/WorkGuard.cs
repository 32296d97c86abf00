using AgentNet.Messages;
using AgentNet.Tenants;

namespace AgentNet.Common.Tenants;

/// <summary>
/// Decides whether the running code may begin work. Each <see cref="Way"/> asks it before anything is stored or sent. It is
/// no part of the <see cref="Tenant"/>, since it stays when code changes its person or origin.
/// </summary>
internal abstract class WorkGuard
{
    private static readonly AsyncLocal<WorkGuard?> Local = new();

    /// <summary>Null outside of agents, and if no rule applies.</summary>
    public static WorkGuard? Current
    {
        get => Local.Value;
        set => Local.Value = value;
    }

    /// <summary>Refuses all of these tasks unless each may begin. A task with an id is decided once.</summary>
    /// <exception cref="AgentNetException">A task is not allowed.</exception>
    public static Task CheckAsync(IReadOnlyCollection<TaskRequest> tasks, CancellationToken cancellationToken) =>
        Current?.RequireAllowedAsync(tasks, cancellationToken) ?? Task.CompletedTask;

    /// <summary>Blocks until the tasks are decided. Only for released methods that are not asynchronous.</summary>
    public static void Check(IReadOnlyCollection<TaskRequest> tasks) =>
        CheckAsync(tasks, CancellationToken.None).GetAwaiter().GetResult();

    /// <summary>Replaces the guard until the result is disposed. Null is for work that has been decided already.</summary>
    public static Scope Use(WorkGuard? guard)
    {
        var scope = new Scope(Current);
        Current = guard;
        return scope;
    }

    protected abstract Task RequireAllowedAsync(IReadOnlyCollection<TaskRequest> tasks, CancellationToken cancellationToken);

    public readonly struct Scope(WorkGuard? before) : IDisposable
    {
        public void Dispose() => Current = before;
    }
}
