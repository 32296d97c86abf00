using System.Collections.Concurrent;
using AgentNet.Agents;
using AgentNet.Durable;
using AgentNet.Durable.Operations;
using AgentNet.Durable.Recording;
using AgentNet.Storage;

namespace AgentNet;

/// <summary>What this attempt or an earlier one has done already, on whatever node. It is kept as long as the task. See docs/durable/durable-code.md.</summary>
public sealed partial class TaskSteps(string taskId, PayloadStore payloads, CancellationToken cancellationToken)
{
    private readonly ConcurrentDictionary<string, Task> _running = [];
    private readonly ConcurrentDictionary<string, int> _uses = [];

    /// <summary>Null outside of a running task. Only results are stored then.</summary>
    internal TaskHistory? History { get => field?.ForCurrentCode; init; }

    /// <summary>
    /// Does work once for its name, and stores its result. A failure that the code catches is stored too. If the process dies during the work, it runs
    /// again: pass on the name of the step, so that the other side can tell.
    /// </summary>
    /// <example><code>
    /// // After a crash, a finished step returns its stored result, and the refund is not paid again.
    /// await context.Steps.OnceAsync("refund", () => RefundAsync());
    /// </code></example>
    public Task<T> OnceAsync<T>(string step, Func<Task<T>> work) => RunOnceAsync(step, work, undo: null);

    /// <summary>Does work that has no result once for its name, such as sending a mail.</summary>
    public Task OnceAsync(string step, Func<Task> work) => OnceAsync(step, WithNullResult(work));

    /// <summary>
    /// Does the same as <see cref="OnceAsync{T}(string, Func{Task{T}})"/>, but at each use of the name, as in a loop. The uses are counted, so in a parallel
    /// or throttled loop each one needs a key.
    /// </summary>
    public Task<T> EachAsync<T>(string step, Func<Task<T>> work) => RunEachAsync(step, work, key: null);

    /// <summary>Does work that has no result at each use of the name, as in a loop.</summary>
    public Task EachAsync(string step, Func<Task> work) => EachAsync(step, WithNullResult(work));

    /// <summary>Does work for one item of a loop, and stores its result. When the method runs again, the items may come in any order.</summary>
    /// <param name="key">Tells this use of the name from the others, such as the id of the item.</param>
    public Task<T> EachAsync<T>(string step, Func<Task<T>> work, string key)
    {
        ArgumentNullException.ThrowIfNull(key);
        return RunEachAsync(step, work, key);
    }

    /// <summary>Does work that has no result for one item of a loop. When the method runs again, the items may come in any order.</summary>
    /// <param name="key">Tells this use of the name from the others, such as the id of the item.</param>
    public Task EachAsync(string step, Func<Task> work, string key) => EachAsync(step, WithNullResult(work), key);

    /// <summary>The result of a step that is done, or null.</summary>
    public async Task<JsonElement?> FindAsync(string step)
    {
        var slot = Slots.OfStep(step);
        var result = History is null ? await payloads.FindAsync(taskId, slot, cancellationToken) : await History.LookUpAsync(slot);
        return result is { } json ? JsonElement.Parse(json) : null;
    }

    /// <summary>The step is done when this returns.</summary>
    public async Task SaveAsync(string step, JsonElement result)
    {
        var content = JsonSerializer.SerializeToUtf8Bytes(result);
        var kept = await (History?.SaveValueAsync(step, content) ?? payloads.AddAsync(taskId, Slots.OfStep(step), content, cancellationToken));
        if (!kept.AsSpan().SequenceEqual(content))
            throw new AgentNetException("attempt-outdated", "A newer attempt has replaced this one, and its result will count.");
    }

    /// <summary>Stores a result that has no place in the order of the history, so a replay may ask for it at any point or not at all.</summary>
    internal async Task<T> FindOrRunAsync<T>(string step, Func<Task<T>> work)
    {
        if (await FindAsync(step) is { } done) return done.Deserialize<T>(AgentJson.Options)!;

        var result = await work();
        await SaveAsync(step, JsonSerializer.SerializeToElement(result, AgentJson.Options));
        return result;
    }

    /// <summary>Returns the value that the first attempt had here. It has no commit of its own, and is stored with the first work that follows.</summary>
    internal async Task<T> PinAsync<T>(string step, T value)
    {
        if (await FindAsync(step) is { } pinned) return pinned.Deserialize<T>(AgentJson.Options)!;

        var content = JsonSerializer.SerializeToUtf8Bytes(value, AgentJson.Options);
        if (History?.TryAddValue(step, content) != true) await SaveAsync(step, JsonElement.Parse(content));
        return value;
    }

    private Task<T> RunOnceAsync<T>(string step, Func<Task<T>> work, Func<object?, Task>? undo) => Watch(step, DoOnceAsync(step, work, undo));

    private Task<T> RunEachAsync<T>(string step, Func<Task<T>> work, string? key, Func<object?, Task>? undo = null) =>
        Watch(step, DoEachAsync(step, work, key, undo));

    private Task<T> Watch<T>(string step, Task<T> returned) => History?.Watch(step, returned) ?? returned;

    private async Task<T> DoOnceAsync<T>(string step, Func<Task<T>> work, Func<object?, Task>? undo)
    {
        if (History is null) return await FindOrRunAsync(step, work);

        step = History.NameStep(step);

        // It would wait for itself.
        if (undo is null && History.IsInStep(step)) return await work();

        var earlier = _running.GetValueOrDefault(step) is { IsCompleted: false } running ? running : null;
        var result = History.RunAsync(new NamedStep<T>(step, work, isOnce: true) { Earlier = earlier, Undo = undo });
        if (earlier is null) _running[step] = result;
        try
        {
            return (T)(await result)!;
        }
        finally
        {
            _running.TryRemove(KeyValuePair.Create(step, (Task)result));
        }
    }

    private async Task<T> DoEachAsync<T>(string step, Func<Task<T>> work, string? key, Func<object?, Task>? undo)
    {
        if (key is not null) ArgumentException.ThrowIfNullOrEmpty(key);
        if (History is not null) return (T)(await History.RunAsync(new NamedStep<T>(History.NameStep(step), work, isOnce: false, key) { Undo = undo }))!;

        var name = key is null ? step : $"{step} key {key}";
        return await FindOrRunAsync($"{name} {_uses.AddOrUpdate(name, 1, (_, count) => count + 1)}", work);
    }

    private static Func<Task<object?>> WithNullResult(Func<Task> work) => async () =>
    {
        await work();
        return null;
    };
}
