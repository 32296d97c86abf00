using System.Collections.Concurrent;

namespace AgentNet.Registry;

/// <summary>
/// Agents that this node can register only after its start, since another server has to list their capabilities. The name of each such capability
/// begins with that of its agent and a dot.
/// </summary>
internal sealed class ExpectedAgents
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    private readonly ConcurrentDictionary<string, TaskCompletionSource> _byName = [];

    /// <summary>Announces an agent. Complete the result when the agent is registered, or the first attempt has failed.</summary>
    public TaskCompletionSource Add(string agent) => _byName.GetOrAdd(agent, _ => new(TaskCreationOptions.RunContinuationsAsynchronously));

    /// <summary>Waits while the agent with this name or capability is still expected. Call it before you report that there is no such agent.</summary>
    public async Task WaitAsync(string name, CancellationToken cancellationToken)
    {
        foreach (var (_, arrival) in _byName.Where(one => $"{name}.".StartsWith($"{one.Key}.", StringComparison.Ordinal)))
        {
            try
            {
                await arrival.Task.WaitAsync(Patience, cancellationToken);
            }
            catch (TimeoutException)
            {
                // A server that hangs does not delay later callers.
                arrival.TrySetResult();
            }
        }
    }
}
