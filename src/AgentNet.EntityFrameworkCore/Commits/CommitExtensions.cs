using System.Data;
using AgentNet.EntityFrameworkCore;

namespace AgentNet;

/// <summary>Changes the application's database exactly once from a step or tool. See docs/durable/exactly-once.md.</summary>
public static class CommitExtensions
{
    /// <summary>
    /// Runs work in a transaction, saves its changes, and commits them together with its result. When the step or tool call runs again after a
    /// crash, this returns that result and leaves out the work.
    /// </summary>
    /// <param name="name">Tells this commit from the others of the same step or tool call. In a loop, it contains the id of the item.</param>
    /// <param name="work">Reads and changes <paramref name="db"/>. It can run again until a run has been committed, so it has no other effects.</param>
    /// <exception cref="InvalidOperationException">No task is running, the name was used already, or the context has a transaction or unsaved changes.</exception>
    public static Task<T> CommitOnceAsync<T>(this DbContext db, string name, Func<Task<T>> work, IsolationLevel isolation = IsolationLevel.Unspecified)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(name);
        ArgumentNullException.ThrowIfNull(work);
        var task = TaskContext.Current
            ?? throw new InvalidOperationException("CommitOnceAsync works only in a task: a capability, step or tool. Elsewhere, call SaveChangesAsync.");
        return new Commit<T>(db, task, name, work, isolation).RunAsync();
    }

    /// <summary>Commits work that has no result exactly once.</summary>
    /// <inheritdoc cref="CommitOnceAsync{T}"/>
    public static Task CommitOnceAsync(this DbContext db, string name, Func<Task> work, IsolationLevel isolation = IsolationLevel.Unspecified)
    {
        ArgumentNullException.ThrowIfNull(work);
        return db.CommitOnceAsync<object?>(name, WithNullResult, isolation);

        async Task<object?> WithNullResult()
        {
            await work();
            return null;
        }
    }
}
