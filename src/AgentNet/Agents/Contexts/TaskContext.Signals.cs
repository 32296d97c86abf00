using AgentNet.Agents;
using AgentNet.Common;
using AgentNet.Durable;
using AgentNet.Durable.Operations;
using AgentNet.Signals;
using AgentNet.Tasks;
using AgentNet.Tasks.Waits;

namespace AgentNet;

/// <summary>Signals from and to a running task.</summary>
public sealed partial class TaskContext
{
    internal SignalClient Signals { get; init; } = null!;

    /// <summary>Sends a signal, see <see cref="SignalClient.SendAsync"/>. When a later attempt repeats the call, the signal is not sent again.</summary>
    public async Task<SentSignal> SignalAsync(string name, string key, object? content = null, bool forAll = false, TimeSpan? keepFor = null)
    {
        var (call, json) = ($"signal {name}/{key}", JsonSerializer.SerializeToUtf8Bytes(content, AgentJson.Options));
        return (SentSignal)(await TaskHistory.RunAsync(new RequestOperation(call, HashOf(call, json), typeof(SentSignal), SendAsync) { Input = json }))!;

        // A retry uses the ids of the task that failed first, so it does not send a signal again that its history lacks.
        async Task<ReadOnlyMemory<byte>> SendAsync(string slot, CancellationToken stop)
        {
            using var guard = UseGuard();
            var id = TaskIds.OfCall(Request.RetryOf.LastOrDefault() ?? TaskId, slot, 1);
            var sent = await Retry.WhileUnavailableAsync(
                () => Signals.SendAsync(name, key, JsonElement.Parse(json), id, forAll, keepFor, CancellationToken), CancellationToken);
            return JsonSerializer.SerializeToUtf8Bytes(sent, AgentJson.Options);
        }
    }

    /// <summary>
    /// Waits for a signal, also for months and over restarts, and returns its content. The task sleeps meanwhile: it needs no agent, and its method runs
    /// again from the beginning when the signal arrives. See docs/durable/waiting.md.
    /// </summary>
    /// <param name="name">What is to happen, such as "payment".</param>
    /// <param name="key">What it concerns, such as the id of an order.</param>
    /// <param name="atMost">The time after which this returns null. Without it, or with <see cref="Timeout.InfiniteTimeSpan"/>, the task waits for any time.</param>
    /// <exception cref="PermanentTaskException">The content of the signal is not a <typeparamref name="T"/>.</exception>
    /// <exception cref="TaskSleepsException">The task sleeps. Do not catch this exception, except to clean up.</exception>
    /// <example><code>
    /// var receipt = await context.WaitForAsync&lt;string>("paid", key: id, atMost: TimeSpan.FromDays(14));
    /// if (receipt is null) await context.CallAsync&lt;string>("cancel-order", id);
    /// </code></example>
    public async Task<T?> WaitForAsync<T>(string name, string key, TimeSpan? atMost = null)
    {
        if (atMost is not null && atMost != Timeout.InfiniteTimeSpan && default(T) is not null)
            throw new ArgumentException($"A {typeof(T).Name} cannot be null, so it cannot say that no signal came. Use WaitForAsync<{typeof(T).Name}?>.");

        return (T?)await WaitForSignalAsync(name, key, atMost, signal => signal is null ? default(T) : (object)signal.Read<T>());
    }

    /// <summary>Does the same as <see cref="WaitForAsync{T}"/>, and returns the whole signal, which may have no content.</summary>
    public async Task<Signal?> WaitForAsync(string name, string key, TimeSpan? atMost = null) =>
        (Signal?)await WaitForSignalAsync(name, key, atMost, signal => signal);

    private Task<object?> WaitForSignalAsync(string name, string key, TimeSpan? atMost, Func<Signal?, object?> read) =>
        TaskHistory.RunAsync(new SignalWait(SignalRules.TopicOf(name, key), atMost ?? Timeout.InfiniteTimeSpan, Clock.GetUtcNow(), read));
}
