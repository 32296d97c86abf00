using System.Linq.Expressions;
using System.Runtime.CompilerServices;

namespace AgentNet;

/// <summary>Calls that name how they are undone. See docs/durable/sagas.md.</summary>
public sealed partial class TaskContext
{
    /// <summary>Runs a sub-task and waits for its result. If this task fails for good, times out or is cancelled, the call is undone.</summary>
    /// <param name="undo">Gets the result of the sub-task. The undos of a task run once, the last one first. A sub-task that has failed is not undone.</param>
    /// <param name="key">Tells this call from the others of the same capability, such as the id of an order. The input may then differ from run to run.</param>
    /// <exception cref="SubTaskException">The sub-task was not completed.</exception>
    /// <example><code>
    /// // If shipping fails, the charge is refunded.
    /// await context.CallAsync&lt;string>("charge", id, undo: receipt => context.CallAsync&lt;string>("refund", receipt));
    /// await context.CallAsync&lt;string>("ship", id);
    /// </code></example>
    // Without the priority, an undo that is passed without its name would be taken for the lambda that configures a request, and run at once.
    [OverloadResolutionPriority(2)]
    public Task<TResult> CallAsync<TResult>(string capability, object? input, Func<TResult, Task>? undo, TaskCallOptions? options = null, string? key = null) =>
        RunCallAsync<TResult>(capability, input, key, options is null ? null : options.ApplyTo,
            created: undo is null ? null : call => call.Undo = Untyped(undo));

    /// <summary>Calls a capability by its method. If this task fails for good, times out or is cancelled, the call is undone.</summary>
    /// <param name="undo">Gets the result of the sub-task. The undos of a task run once, the last one first. A sub-task that has failed is not undone.</param>
    [OverloadResolutionPriority(-1)]
    public Task<TResult> CallAsync<TAgent, TResult>(
        Expression<Func<TAgent, Task<TResult>>> call, Func<TResult, Task> undo, TaskCallOptions? options = null, string? key = null) =>
        RunTypedCallAsync<TResult>(call, options, key, Untyped(undo));

    /// <summary>Calls a capability by its method, and names how the call is undone.</summary>
    [OverloadResolutionPriority(-1)]
    public Task<TResult> CallAsync<TAgent, TResult>(
        Expression<Func<TAgent, ValueTask<TResult>>> call, Func<TResult, Task> undo, TaskCallOptions? options = null, string? key = null) =>
        RunTypedCallAsync<TResult>(call, options, key, Untyped(undo));

    /// <summary>Calls a capability by its method, and names how the call is undone.</summary>
    [OverloadResolutionPriority(-2)]
    public Task<TResult> CallAsync<TAgent, TResult>(
        Expression<Func<TAgent, TResult>> call, Func<TResult, Task> undo, TaskCallOptions? options = null, string? key = null) =>
        RunTypedCallAsync<TResult>(call, options, key, Untyped(undo));

    /// <summary>Calls a capability that has no result, and names how the call is undone.</summary>
    [OverloadResolutionPriority(-1)]
    public Task CallAsync<TAgent>(Expression<Func<TAgent, Task>> call, Func<Task> undo, TaskCallOptions? options = null, string? key = null) =>
        RunTypedCallAsync<object>(call, options, key, TaskSteps.WithoutResult(undo));

    /// <summary>Calls a capability that has no result, and names how the call is undone.</summary>
    [OverloadResolutionPriority(-1)]
    public Task CallAsync<TAgent>(Expression<Func<TAgent, ValueTask>> call, Func<Task> undo, TaskCallOptions? options = null, string? key = null) =>
        RunTypedCallAsync<object>(call, options, key, TaskSteps.WithoutResult(undo));

    /// <summary>Calls a capability that has no result, and names how the call is undone.</summary>
    [OverloadResolutionPriority(-2)]
    public Task CallAsync<TAgent>(Expression<Action<TAgent>> call, Func<Task> undo, TaskCallOptions? options = null, string? key = null) =>
        RunTypedCallAsync<object>(call, options, key, TaskSteps.WithoutResult(undo));

    private static Func<object?, Task> Untyped<T>(Func<T, Task> undo)
    {
        ArgumentNullException.ThrowIfNull(undo);
        return result => undo((T)result!);
    }
}
