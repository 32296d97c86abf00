namespace AgentNet;

/// <summary>Steps that name how they are undone. See docs/durable/sagas.md.</summary>
public sealed partial class TaskSteps
{
    /// <summary>Does work once for its name, and undoes it if the task fails for good, times out or is cancelled.</summary>
    /// <param name="undo">Gets the result of the work. The undos of a task run once, the last one first. Work that has thrown is not undone.</param>
    /// <param name="options">The retries of the work.</param>
    public Task<T> OnceAsync<T>(string step, Func<Task<T>> work, Func<T, Task> undo, StepOptions? options = null) =>
        RunOnceAsync(step, WithRetries(work, options), Untyped(undo));

    /// <summary>Does work that has no result once for its name, and undoes it if the task fails for good, times out or is cancelled.</summary>
    public Task OnceAsync(string step, Func<Task> work, Func<Task> undo, StepOptions? options = null) =>
        OnceAsync(step, WithNullResult(work), WithoutResult(undo), options);

    /// <summary>Does work at each use of the name, as in a loop, and undoes each use if the task fails for good, times out or is cancelled.</summary>
    /// <param name="undo">Gets the result of the work. The undos of a task run once, the last one first. Work that has thrown is not undone.</param>
    /// <param name="key">Tells this use from the others, such as the id of an item.</param>
    /// <param name="options">The retries of the work.</param>
    public Task<T> EachAsync<T>(string step, Func<Task<T>> work, Func<T, Task> undo, string? key = null, StepOptions? options = null) =>
        RunEachAsync(step, WithRetries(work, options), key, Untyped(undo));

    /// <summary>Does work that has no result at each use of the name, and undoes each use if the task fails for good, times out or is cancelled.</summary>
    public Task EachAsync(string step, Func<Task> work, Func<Task> undo, string? key = null, StepOptions? options = null) =>
        EachAsync(step, WithNullResult(work), WithoutResult(undo), key, options);

    internal static Func<object?, Task> WithoutResult(Func<Task> undo)
    {
        ArgumentNullException.ThrowIfNull(undo);
        return _ => undo();
    }

    private Func<object?, Task> Untyped<T>(Func<T, Task> undo)
    {
        ArgumentNullException.ThrowIfNull(undo);
        return History is null
            ? throw new InvalidOperationException("Only a task whose method takes a TaskContext can undo its work.")
            : result => undo((T)result!);
    }
}
