using AgentNet.Durable.Operations;
using AgentNet.Tenants;

namespace AgentNet.Durable.Scheduling;

/// <summary>Lets the waits of an attempt that is awake look for their signals as soon as one is sent.</summary>
internal sealed class SignalNews(TaskHistory history)
{
    private readonly HashSet<string> _topics = [];

    public void Listen(SignalWait wait)
    {
        // A test network decides itself when tasks see a signal.
        if (history.Services.Times.TestClock is not null || history.End.IsDisposed) return;
        if (_topics.Add(StoredTopicOf(wait))) history.Services.Tasks.SignalListeners.Add(StoredTopicOf(wait), NoteSignal);
    }

    public void StopListening()
    {
        foreach (var topic in _topics) history.Services.Tasks.SignalListeners.Remove(topic, NoteSignal);
    }

    private string StoredTopicOf(SignalWait wait) => TenantId.Add(TenantId.TenantOf(history.TaskId), wait.Topic);

    private void NoteSignal(string topic)
    {
        lock (history.Lock)
        {
            foreach (var wait in history.Waits.All.OfType<SignalWait>()) wait.HasNews |= StoredTopicOf(wait) == topic;
            if (history.Waits.All.Count > 0 && history.End.IsRunning) history.Pump.Kick();
        }
    }
}
