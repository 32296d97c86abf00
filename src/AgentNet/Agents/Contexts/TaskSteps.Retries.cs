using AgentNet.Durable;

namespace AgentNet;

/// <summary>Steps with retries of their own.</summary>
public sealed partial class TaskSteps
{
    /// <summary>Does work once for its name, and retries it with backoff if it fails. The code sees only the result, or the last failure.</summary>
    public Task<T> OnceAsync<T>(string step, Func<Task<T>> work, StepOptions options) => OnceAsync(step, WithRetries(work, options));

    /// <inheritdoc cref="OnceAsync{T}(string, Func{Task{T}}, StepOptions)"/>
    public Task OnceAsync(string step, Func<Task> work, StepOptions options) => OnceAsync(step, WithNullResult(work), options);

    /// <summary>Does work at each use of the name, and retries it with backoff if it fails. Each use has its own retries.</summary>
    /// <param name="key">Tells this use of the name from the others, such as the id of the item. A parallel or throttled loop needs it.</param>
    public Task<T> EachAsync<T>(string step, Func<Task<T>> work, StepOptions options, string? key = null) =>
        RunEachAsync(step, WithRetries(work, options), key);

    /// <inheritdoc cref="EachAsync{T}(string, Func{Task{T}}, StepOptions, string)"/>
    public Task EachAsync(string step, Func<Task> work, StepOptions options, string? key = null) => EachAsync(step, WithNullResult(work), options, key);

    private Func<Task<T>> WithRetries<T>(Func<Task<T>> work, StepOptions? options) =>
        options is null ? work
        : History is null ? () => StepTries.RunWithoutHistoryAsync(work, options, cancellationToken)
        : () => new StepTries(History, options).RunAsync(work);
}
