using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;
using AgentNet.Agents;
using AgentNet.Durable;
using AgentNet.Durable.Matching;
using AgentNet.Durable.Operations;
using AgentNet.Storage;
using AgentNet.Tasks;

namespace AgentNet;

/// <summary>What code needs because its method may run again: times and ids that stay the same, delays, races, and new rounds.</summary>
public sealed partial class TaskContext
{
    /// <summary>Returns the current time. When the method runs again, it gets the same time at the same place.</summary>
    /// <param name="name">Tells apart the times of parallel branches.</param>
    public DateTimeOffset GetUtcNow(string name = "") =>
        DateTimeOffset.Parse(TaskHistory.GetValue(ValueNames.Time + name, Clock.GetUtcNow().ToString("O")), CultureInfo.InvariantCulture);

    /// <summary>Returns a new id. When the method runs again, it gets the same id at the same place.</summary>
    /// <param name="name">Tells apart the ids of parallel branches.</param>
    public Guid NewGuid(string name = "") => Guid.Parse(TaskHistory.GetValue(ValueNames.Id + name, Guid.NewGuid().ToString()));

    /// <summary>Returns a new id for one item of a loop. When the method runs again, the item gets the same id, in whatever order the items come.</summary>
    /// <param name="name">Tells apart several ids of one item.</param>
    /// <param name="key">Tells this item from the others, such as its own id.</param>
    [OverloadResolutionPriority(-1)]
    public Guid NewGuid(string name = "", string? key = null)
    {
        if (key is null) return NewGuid(name);

        ArgumentException.ThrowIfNullOrEmpty(key);
        return NewGuid($"{name} key {TaskIds.Hash(Encoding.UTF8.GetBytes(key))}");
    }

    /// <summary>
    /// Waits for any time, also over restarts. For more than 10 s, the task sleeps: it needs no agent, and then this method runs again from its
    /// beginning, where calls, steps and earlier delays return what they returned before. See docs/durable/waiting.md.
    /// </summary>
    /// <exception cref="TaskSleepsException">The task sleeps. Do not catch this exception, except to clean up.</exception>
    /// <example><code>
    /// await context.DelayAsync(TimeSpan.FromDays(3));
    /// await context.CallAsync&lt;string>("send-mail", "How do you like your order?");
    /// </code></example>
    public Task DelayAsync(TimeSpan time) => DelayAsync(time, name: "");

    /// <inheritdoc cref="DelayAsync(TimeSpan)"/>
    /// <param name="name">Tells apart delays of the same length in parallel branches, and lets the length differ from run to run.</param>
    public async Task DelayAsync(TimeSpan time, string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        await TaskHistory.RunAsync(new DelayOperation(time, name, Clock.GetUtcNow()));
    }

    /// <summary>
    /// Runs branches at the same time, and returns the result of the one that ends first. The others stop at their next call, step or wait: they take
    /// no more signals, and their sub-tasks are cancelled. The result is stored, so no branch runs again.
    /// </summary>
    /// <param name="name">Names the race in the history. Equal names are counted, so a loop can use one.</param>
    public async Task<TResult> FirstAsync<TResult>(string name, params Func<Task<TResult>>[] branches)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        if (branches.Length == 0) throw new ArgumentException("A race needs at least one branch.", nameof(branches));

        return (TResult)(await TaskHistory.RunAsync(new RaceOperation<TResult>(name, branches)))!;
    }

    /// <summary>
    /// Runs the method again with a new input and an empty history, so that a task can live for years without getting slower. The task keeps its id.
    /// This method does not return.
    /// </summary>
    /// <exception cref="TaskSleepsException">The round has ended. Do not catch this exception, except to clean up.</exception>
    /// <exception cref="PermanentTaskException">The method does not accept the input, or a call or step has not ended.</exception>
    public async Task StartOverAsync(object? input)
    {
        var content = JsonSerializer.SerializeToUtf8Bytes(input, AgentJson.Options);
        if (content.Length > PayloadStore.MaxSize)
            throw new PermanentTaskException("payload-too-large", $"The new input has {content.Length} bytes, and at most {PayloadStore.MaxSize} are allowed. Pass a reference to the data instead.");
        if (Method!.FindInputProblem(content) is { } problem)
            throw new PermanentTaskException("schema-violation", $"'{Capability}' cannot start over with this input: {problem}");

        await TaskHistory.StartOverAsync(content);
    }
}
