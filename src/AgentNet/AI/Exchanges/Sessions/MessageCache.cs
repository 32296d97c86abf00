using AgentNet.Messages;

namespace AgentNet.AI.Exchanges.Sessions;

/// <summary>Keeps the messages of the sessions that this node has stored last, so that their next turns read and parse nothing again.</summary>
internal sealed class MessageCache(TimeProvider clock)
{
    private static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(15);
    private static readonly long MaxBytes = Math.Min(256 << 20, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 32);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, LinkedListNode<Entry>> _entries = [];
    private readonly LinkedList<Entry> _byAge = [];
    private long _bytes;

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
            while (_bytes > MaxBytes || entry.AddedAt - _byAge.First!.Value.AddedAt > Lifetime) Remove(_byAge.First!.Value.Conversation);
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
