using System.Linq.Expressions;
using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.Storage;

namespace AgentNet.Tasks;

/// <summary>Calls capabilities by their names or methods. There is one overload for each return type that such a method can have.</summary>
public sealed partial class TaskClient
{
    /// <summary>Submits a task, waits until it has ended, and returns its result. Cancelling the call ends only the wait.</summary>
    /// <exception cref="AgentNetException">The task was refused, or has not completed.</exception>
    public async Task<TResult?> CallAsync<TResult>(
        string capability, object? input = null, TaskCallOptions? options = null, CancellationToken cancellationToken = default) =>
        await RunCallAsync<TResult>(CreateRequest(capability, input, typeof(object), options), cancellationToken);

    /// <summary>
    /// Submits the task that a lambda such as <c>(IMailer mailer) => mailer.SendAsync(mail)</c> describes, waits until it has ended, and returns its
    /// result. Cancelling the call ends only the wait.
    /// </summary>
    /// <exception cref="AgentNetException">The task was refused, or has not completed.</exception>
    /// <exception cref="ArgumentException">The lambda is not one call of a capability.</exception>
    public Task<TResult> CallAsync<TAgent, TResult>(
        Expression<Func<TAgent, Task<TResult>>> call, TaskCallOptions? options = null, CancellationToken cancellationToken = default) =>
        RunTypedCallAsync<TResult>(call, options, cancellationToken);

    /// <summary>Calls a capability by its method, and returns the result.</summary>
    public Task<TResult> CallAsync<TAgent, TResult>(
        Expression<Func<TAgent, ValueTask<TResult>>> call, TaskCallOptions? options = null, CancellationToken cancellationToken = default) =>
        RunTypedCallAsync<TResult>(call, options, cancellationToken);

    /// <summary>Calls a capability by its method, and returns the result.</summary>
    public Task<TResult> CallAsync<TAgent, TResult>(
        Expression<Func<TAgent, TResult>> call, TaskCallOptions? options = null, CancellationToken cancellationToken = default) =>
        RunTypedCallAsync<TResult>(call, options, cancellationToken);

    /// <summary>Calls a capability that returns a stream, and returns all its items once the task has ended.</summary>
    public Task<List<TItem>> CallAsync<TAgent, TItem>(
        Expression<Func<TAgent, IAsyncEnumerable<TItem>>> call, TaskCallOptions? options = null, CancellationToken cancellationToken = default) =>
        RunTypedCallAsync<List<TItem>>(call, options, cancellationToken);

    /// <summary>Calls a capability that has no result, and waits until its task has ended.</summary>
    public Task CallAsync<TAgent>(
        Expression<Func<TAgent, Task>> call, TaskCallOptions? options = null, CancellationToken cancellationToken = default) =>
        RunTypedCallAsync<object>(call, options, cancellationToken);

    /// <summary>Calls a capability that has no result, and waits until its task has ended.</summary>
    public Task CallAsync<TAgent>(
        Expression<Func<TAgent, ValueTask>> call, TaskCallOptions? options = null, CancellationToken cancellationToken = default) =>
        RunTypedCallAsync<object>(call, options, cancellationToken);

    /// <summary>Calls a capability that has no result, and waits until its task has ended.</summary>
    public Task CallAsync<TAgent>(
        Expression<Action<TAgent>> call, TaskCallOptions? options = null, CancellationToken cancellationToken = default) =>
        RunTypedCallAsync<object>(call, options, cancellationToken);

    /// <summary>Submits the task of a typed call, and returns its id. The cluster then completes the task, even if this program ends.</summary>
    public Task<string> SubmitAsync<TAgent, TResult>(
        Expression<Func<TAgent, TResult>> call, TaskCallOptions? options = null, CancellationToken cancellationToken = default) =>
        SubmitTypedCallAsync(call, options, cancellationToken);

    /// <summary>Submits the task of a typed call, and returns its id. The cluster then completes the task, even if this program ends.</summary>
    public Task<string> SubmitAsync<TAgent>(
        Expression<Action<TAgent>> call, TaskCallOptions? options = null, CancellationToken cancellationToken = default) =>
        SubmitTypedCallAsync(call, options, cancellationToken);

    internal static TaskRequest CreateRequest(TypedCall call, TaskCallOptions? options) => CreateRequest(call.Capability, call.Input, call.InputType, options);

    /// <inheritdoc cref="TaskAdmission.AskForAsync"/>
    internal ValueTask AskForAsync(TaskRequest task, Type resultType, CancellationToken cancellationToken) =>
        admission.AskForAsync(task, resultType, cancellationToken);

    internal static TaskRequest CreateRequest(string capability, object? input, Type inputType, TaskCallOptions? options)
    {
        var content = JsonSerializer.SerializeToUtf8Bytes(input, inputType, AgentJson.Options);
        var request = new TaskRequest { Capability = capability, Input = PayloadStore.ToInline(content) };
        options?.ApplyTo(request);
        return request;
    }

    private async Task<TResult> RunTypedCallAsync<TResult>(LambdaExpression call, TaskCallOptions? options, CancellationToken cancellationToken) =>
        (await RunCallAsync<TResult>(CreateRequest(TypedCall.Of(call), options), cancellationToken))!;

    private async Task<string> SubmitTypedCallAsync(LambdaExpression call, TaskCallOptions? options, CancellationToken cancellationToken) =>
        (await SubmitAsync(CreateRequest(TypedCall.Of(call), options), cancellationToken)).Id;

    private async Task<TResult?> RunCallAsync<TResult>(TaskRequest request, CancellationToken cancellationToken)
    {
        await AskForAsync(request, typeof(TResult), cancellationToken);
        var ended = await RunAsync(request, cancellationToken);
        return ended.State == TaskState.Completed ? await ReadAsync<TResult>(ended.Result, cancellationToken) : throw new AgentNetException(ended.Problem);
    }
}
