namespace AgentNet.Tasks.Waits;

/// <summary>
/// The attempts on this node that wait for signals while they are awake. They learn here when to look for one. That news can be lost, so they also
/// look at intervals.
/// </summary>
internal sealed class SignalListeners
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, HashSet<Action<string>>> _byTopic = [];

    /// <param name="topic">The topic with its tenant.</param>
    public void Add(string topic, Action<string> listener)
    {
        lock (_lock)
        {
            if (!_byTopic.TryGetValue(topic, out var listeners)) _byTopic.Add(topic, listeners = []);
            listeners.Add(listener);
        }
    }

    public void Remove(string topic, Action<string> listener)
    {
        lock (_lock)
            if (_byTopic.TryGetValue(topic, out var listeners) && listeners.Remove(listener) && listeners.Count == 0) _byTopic.Remove(topic);
    }

    public void Notify(string topic)
    {
        Action<string>[] listeners;
        lock (_lock) listeners = [.. _byTopic.GetValueOrDefault(topic) ?? []];
        foreach (var listener in listeners) listener(topic);
    }
}
