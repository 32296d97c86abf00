using System.Linq.Expressions;

namespace AgentNet;

/// <summary>Calls capabilities by their methods. There is one overload for each return type that such a method can have.</summary>
public sealed partial class TaskContext
{
    /// <summary>
    /// Runs the sub-task that a lambda such as <c>(Mailer mailer) => mailer.SendAsync(mail)</c> describes, and waits for its result. When the method runs
    /// again, a call with the same input gets the same result, and a call whose input has changed holds the task.
    /// </summary>
    /// <param name="call">One call of a method with [Capability]. Its arguments for a context and a cancellation token are ignored.</param>
    /// <param name="key">Tells this call from the others of the same capability, such as the id of an order. The input may then differ from run to run.</param>
    /// <exception cref="SubTaskException">The sub-task was not completed.</exception>
    /// <exception cref="PermanentTaskException">No agent offers the capability, or the lambda is not one call of a capability.</exception>
    public Task<TResult> CallAsync<TAgent, TResult>(
        Expression<Func<TAgent, Task<TResult>>> call, TaskCallOptions? options = null, string? key = null) =>
        RunTypedCallAsync<TResult>(call, options, key);

    /// <summary>Calls a capability by its method, and returns the result.</summary>
    public Task<TResult> CallAsync<TAgent, TResult>(
        Expression<Func<TAgent, ValueTask<TResult>>> call, TaskCallOptions? options = null, string? key = null) =>
        RunTypedCallAsync<TResult>(call, options, key);

    /// <summary>Calls a capability by its method, and returns the result.</summary>
    public Task<TResult> CallAsync<TAgent, TResult>(
        Expression<Func<TAgent, TResult>> call, TaskCallOptions? options = null, string? key = null) =>
        RunTypedCallAsync<TResult>(call, options, key);

    /// <summary>Calls a capability that returns a stream, and returns all its items once the task has ended.</summary>
    public Task<List<TItem>> CallAsync<TAgent, TItem>(
        Expression<Func<TAgent, IAsyncEnumerable<TItem>>> call, TaskCallOptions? options = null, string? key = null) =>
        RunTypedCallAsync<List<TItem>>(call, options, key);

    /// <summary>Calls a capability that has no result, and waits until its task has ended.</summary>
    public Task CallAsync<TAgent>(
        Expression<Func<TAgent, Task>> call, TaskCallOptions? options = null, string? key = null) =>
        RunTypedCallAsync<object>(call, options, key);

    /// <summary>Calls a capability that has no result, and waits until its task has ended.</summary>
    public Task CallAsync<TAgent>(
        Expression<Func<TAgent, ValueTask>> call, TaskCallOptions? options = null, string? key = null) =>
        RunTypedCallAsync<object>(call, options, key);

    /// <summary>Calls a capability that has no result, and waits until its task has ended.</summary>
    public Task CallAsync<TAgent>(
        Expression<Action<TAgent>> call, TaskCallOptions? options = null, string? key = null) =>
        RunTypedCallAsync<object>(call, options, key);

    private Task<TResult> RunTypedCallAsync<TResult>(LambdaExpression call, TaskCallOptions? options, string? key, Func<object?, Task>? undo = null) =>
        Watch((call?.Body as MethodCallExpression)?.Method.Name ?? "call", CallTypedAsync<TResult>(call!, options, key, undo));

    private async Task<TResult> CallTypedAsync<TResult>(LambdaExpression call, TaskCallOptions? options, string? key, Func<object?, Task>? undo)
    {
        // Both mistakes are in the program, so another attempt would end in the same way.
        try
        {
            var typed = TypedCall.Of(call);
            return await RunCallAsync<TResult>(
                typed.Capability, typed.Input, key, options is null ? null : options.ApplyTo, typed.InputType, created: one => one.Undo = undo);
        }
        catch (ArgumentException wrong) when (wrong.ParamName == nameof(call))
        {
            throw new PermanentTaskException("invalid-request", wrong.Message, wrong);
        }
        catch (AgentNetException refused) when (refused.Code == "unknown-capability")
        {
            throw new PermanentTaskException(refused.Code, refused.Message, refused);
        }
    }
}
