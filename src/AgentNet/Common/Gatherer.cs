using System.Collections.Concurrent;

namespace AgentNet.Common;

/// <summary>
/// Handles items of the same moment together. Under load, a message costs both sides more than what it contains. On an idle node, an item is handled
/// at once.
/// </summary>
/// <param name="handle">Runs on the thread pool, and must not throw.</param>
internal sealed class Gatherer<T>(Action<List<T>> handle) : IThreadPoolWorkItem
{
    private readonly ConcurrentQueue<T> _waiting = [];
    private bool _isScheduled;

    public void Add(T item)
    {
        _waiting.Enqueue(item);

        // Runs after all that the thread pool has to do already, which may add more items.
        if (!Interlocked.Exchange(ref _isScheduled, true)) ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
    }

    void IThreadPoolWorkItem.Execute()
    {
        Interlocked.Exchange(ref _isScheduled, false);
        var together = new List<T>(_waiting.Count);
        while (_waiting.TryDequeue(out var next)) together.Add(next);
        if (together.Count > 0) handle(together);
    }
}
