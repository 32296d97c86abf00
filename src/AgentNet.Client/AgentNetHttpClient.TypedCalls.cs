using System.Linq.Expressions;
using System.Text.Json;
using AgentNet.Client;

namespace AgentNet;

/// <summary>Calls capabilities by their methods. There is one overload for each return type that such a method can have.</summary>
public sealed partial class AgentNetHttpClient
{
    /// <summary>
    /// Submits the task that a lambda such as <c>(IMailer mailer) => mailer.SendAsync(mail)</c> describes, waits until it has ended, and returns its
    /// result. Cancelling the call ends only the wait.
    /// </summary>
    /// <exception cref="AgentNetHttpException">The task was refused, or has not completed.</exception>
    /// <exception cref="ArgumentException">The lambda is not one call of a capability.</exception>
    public Task<TResult> CallAsync<TAgent, TResult>(
        Expression<Func<TAgent, Task<TResult>>> call, RemoteTaskOptions? options = null, CancellationToken cancellationToken = default) =>
        RunTypedCallAsync<TResult>(call, options, cancellationToken);

    /// <summary>Calls a capability by its method, and returns the result.</summary>
    public Task<TResult> CallAsync<TAgent, TResult>(
        Expression<Func<TAgent, ValueTask<TResult>>> call, RemoteTaskOptions? options = null, CancellationToken cancellationToken = default) =>
        RunTypedCallAsync<TResult>(call, options, cancellationToken);

    /// <summary>Calls a capability by its method, and returns the result.</summary>
    public Task<TResult> CallAsync<TAgent, TResult>(
        Expression<Func<TAgent, TResult>> call, RemoteTaskOptions? options = null, CancellationToken cancellationToken = default) =>
        RunTypedCallAsync<TResult>(call, options, cancellationToken);

    /// <summary>Calls a capability that returns a stream, and returns all its items once the task has ended.</summary>
    public Task<List<TItem>> CallAsync<TAgent, TItem>(
        Expression<Func<TAgent, IAsyncEnumerable<TItem>>> call, RemoteTaskOptions? options = null, CancellationToken cancellationToken = default) =>
        RunTypedCallAsync<List<TItem>>(call, options, cancellationToken);

    /// <summary>Calls a capability that has no result, and waits until its task has ended.</summary>
    public Task CallAsync<TAgent>(
        Expression<Func<TAgent, Task>> call, RemoteTaskOptions? options = null, CancellationToken cancellationToken = default) =>
        RunTypedCallAsync<JsonElement>(call, options, cancellationToken);

    /// <summary>Calls a capability that has no result, and waits until its task has ended.</summary>
    public Task CallAsync<TAgent>(
        Expression<Func<TAgent, ValueTask>> call, RemoteTaskOptions? options = null, CancellationToken cancellationToken = default) =>
        RunTypedCallAsync<JsonElement>(call, options, cancellationToken);

    /// <summary>Calls a capability that has no result, and waits until its task has ended.</summary>
    public Task CallAsync<TAgent>(
        Expression<Action<TAgent>> call, RemoteTaskOptions? options = null, CancellationToken cancellationToken = default) =>
        RunTypedCallAsync<JsonElement>(call, options, cancellationToken);

    /// <summary>Submits the task of a typed call, and returns its id. The cluster then completes the task, even if this program ends.</summary>
    public Task<string> SubmitAsync<TAgent, TResult>(
        Expression<Func<TAgent, TResult>> call, RemoteTaskOptions? options = null, CancellationToken cancellationToken = default) =>
        SubmitTypedCallAsync(call, options, cancellationToken);

    /// <summary>Submits the task of a typed call, and returns its id. The cluster then completes the task, even if this program ends.</summary>
    public Task<string> SubmitAsync<TAgent>(
        Expression<Action<TAgent>> call, RemoteTaskOptions? options = null, CancellationToken cancellationToken = default) =>
        SubmitTypedCallAsync(call, options, cancellationToken);

    private async Task<TResult> RunTypedCallAsync<TResult>(LambdaExpression call, RemoteTaskOptions? options, CancellationToken cancellationToken) =>
        (await RunAsync<TResult>(CreateSubmission(TypedCall.Of(call), options), cancellationToken))!;

    private async Task<string> SubmitTypedCallAsync(LambdaExpression call, RemoteTaskOptions? options, CancellationToken cancellationToken) =>
        (await SubmitAsync(CreateSubmission(TypedCall.Of(call), options), "?wait=0", cancellationToken)).Id;

    private Submission CreateSubmission(TypedCall call, RemoteTaskOptions? options) => CreateSubmission(call.Capability, call.Input, options, call.InputType);
}
