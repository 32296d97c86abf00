namespace AgentNet.Agents;

/// <summary>
/// Limits the memory of the threads that a node has loaded, by unloading the least recently used ones. Sharding unloads a thread only after a minute, and a
/// busy chat can fill a small heap with idle threads before that.
/// </summary>
internal sealed class LoadedThreads(TimeProvider clock, long maxBytes)
{
    /// <summary>The measured size of an actor with its mailbox and its entries in the shard.</summary>
    public const int BytesPerActor = 10 << 10;

    // A thread in the middle of a quick turn would be loaded again at once.
    private static readonly TimeSpan MinIdleTime = TimeSpan.FromSeconds(5);

    private readonly LinkedList<Entry> _byUse = [];
    private long _bytes;

    /// <param name="unload">Asks the thread to stop. It is called once at most.</param>
    public Entry Add(Action unload)
    {
        var entry = new Entry(unload) { UsedAt = clock.GetTimestamp() };
        lock (_byUse) _byUse.AddLast(entry.Node);
        return entry;
    }

    /// <summary>Notes that a thread has got a message, and makes room for it.</summary>
    public void Use(Entry entry, long stateBytes)
    {
        lock (_byUse)
        {
            if (!Remove(entry)) return;

            entry.UsedAt = clock.GetTimestamp();
            entry.Bytes = BytesPerActor + stateBytes;
            _byUse.AddLast(entry.Node);
            _bytes += entry.Bytes;
            while (_bytes > maxBytes && _byUse.First!.Value is var oldest && clock.GetElapsedTime(oldest.UsedAt, entry.UsedAt) >= MinIdleTime)
            {
                Remove(oldest);
                oldest.Unload();
            }
        }
    }

    /// <summary>Returns false if the thread was removed or unloaded before.</summary>
    public bool Remove(Entry entry)
    {
        lock (_byUse)
        {
            if (entry.Node.List is null) return false;

            _byUse.Remove(entry.Node);
            _bytes -= entry.Bytes;
            return true;
        }
    }

    internal sealed class Entry(Action unload)
    {
        public LinkedListNode<Entry> Node => field ??= new(this);

        public Action Unload => unload;

        public long UsedAt { get; set; }

        public long Bytes { get; set; }
    }
}
