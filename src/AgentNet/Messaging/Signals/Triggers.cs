using AgentNet.Messages;
using AgentNet.Messaging.Signals;

namespace AgentNet.Signals;

/// <summary>The tasks that signals start, as the settings say. Creating this checks the settings.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class Triggers(AgentNetOptions options)
{
    private readonly ILookup<string, Trigger> _bySignal = options.Triggers.Select(trigger => new Trigger(trigger.Key, trigger.Value)).ToLookup(trigger => trigger.Signal);

    /// <summary>The names of the signals that start tasks.</summary>
    internal IEnumerable<string> Signals => _bySignal.Select(triggers => triggers.Key);

    internal List<string> TaskIdsOf(string signalId, string name) => [.. _bySignal[name].Select(trigger => trigger.TaskIdOf(signalId))];

    /// <summary>Returns the tasks for a signal. The same signal always gives the same tasks, so none starts twice.</summary>
    /// <param name="findSchemaAsync">Returns the JSON Schema of the input of a capability.</param>
    internal async Task<List<TaskRequest>> CreateTasksAsync(
        string signalId, string name, string key, byte[] content, Func<string, Task<string>> findSchemaAsync) =>
        [.. await Task.WhenAll(_bySignal[name].Select(trigger => trigger.CreateTaskAsync(signalId, key, content, findSchemaAsync)))];
}
