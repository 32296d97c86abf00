using AgentNet.Messages;

namespace AgentNet.AI.Exchanges.Sessions;

/// <summary>Keeps the messages of the sessions that this node has stored last, so that their next turns read and parse nothing again.</summary>
internal sealed class MessageCache(TimeProvider clock) : IDisposable
{
    private static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(15);
    private static readonly TimeSpan ExpiryInterval = TimeSpan.FromMinutes(1);
    private static readonly long MaxBytes = Math.Min(256 << 20, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 32);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, LinkedListNode<Entry>> _entries = [];
    private readonly LinkedList<Entry> _byAge = [];
    private long _bytes;
    private ITimer? _timer;

    /// <summary>Returns the messages that this turn has left, or none. They leave the cache, since an attempt may change them and then fail.</summary>
    public IReadOnlyList<LoggedMessage> Take(string conversation, ConversationTurn last)
    {
        lock (_lock) return Remove(conversation) is { } entry && entry.Turn.Equals(last) ? entry.Messages : [];
    }

    public void Add(string conversation, ConversationTurn turn, IReadOnlyList<LoggedMessage> messages)
    {
        var entry = new Entry(conversation, turn, messages, messages.Sum(message => (long)message.Size), clock.GetUtcNow());
        lock (_lock)
        {
            Remove(conversation);
            if (entry.Bytes > MaxBytes) return;

            _entries[conversation] = _byAge.AddLast(entry);
            _bytes += entry.Bytes;
            while (_bytes > MaxBytes) Remove(_byAge.First!.Value.Conversation);
            _timer ??= StartTimer();
        }
    }

    public void Dispose() => _timer?.Dispose();

    private ITimer StartTimer()
    {
        // The timer would keep the context of the first task alive.
        using (ExecutionContext.SuppressFlow()) return clock.CreateTimer(_ => RemoveExpired(), null, ExpiryInterval, ExpiryInterval);
    }

    private void RemoveExpired()
    {
        lock (_lock)
        {
            while (_byAge.First?.Value is { } oldest && clock.GetUtcNow() - oldest.AddedAt > Lifetime) Remove(oldest.Conversation);
            if (_byAge.Count > 0) return;

            _timer?.Dispose();
            _timer = null;
        }
    }

    private Entry? Remove(string conversation)
    {
        if (!_entries.Remove(conversation, out var node)) return null;

        _byAge.Remove(node);
        _bytes -= node.Value.Bytes;
        return node.Value;
    }

    private sealed record Entry(string Conversation, ConversationTurn Turn, IReadOnlyList<LoggedMessage> Messages, long Bytes, DateTimeOffset AddedAt);
}
