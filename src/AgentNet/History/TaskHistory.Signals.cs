using AgentNet.History.Operations;
using AgentNet.Tenants;

namespace AgentNet.History;

/// <summary>Lets the waits of an attempt that is awake look for their signals as soon as one is sent.</summary>
internal sealed partial class TaskHistory
{
    private HashSet<string>? _topics;

    private string StoredTopicOf(SignalWait wait) => TenantId.Add(TenantId.TenantOf(TaskId), wait.Topic);

    private void Listen(SignalWait wait)
    {
        // A test network decides itself when tasks see a signal.
        if (Times.TestClock is not null || _isDisposed) return;
        if ((_topics ??= []).Add(StoredTopicOf(wait))) Services.Tasks.SignalListeners.Add(StoredTopicOf(wait), NoteSignal);
    }

    private void StopListening()
    {
        foreach (var topic in _topics ?? []) Services.Tasks.SignalListeners.Remove(topic, NoteSignal);
    }

    private void NoteSignal(string topic)
    {
        lock (_lock)
        {
            foreach (var wait in _waits.OfType<SignalWait>()) wait.HasNews |= StoredTopicOf(wait) == topic;
            if (_waits.Count > 0 && !_isClosed) Kick();
        }
    }
}
