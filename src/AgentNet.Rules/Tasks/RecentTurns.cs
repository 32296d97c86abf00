using AgentNet.Messages;

namespace AgentNet.Tasks;

/// <summary>
/// The newest turns without a gap, as many as fit into memory. They are kept as bytes, since their many objects would keep the garbage collector
/// busy. Most readers ask for turns that are so new that the objects still exist.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class RecentTurns
{
    private const int MaxBytes = 4 << 20;

    private readonly Dictionary<long, Entry> _turns = [];
    private long _last;
    private int _bytes;

    public IEnumerable<Turn> All => After(long.MinValue);

    /// <summary>The number of the oldest turn; null when there is none.</summary>
    public long? First => _turns.Count > 0 ? _last - _turns.Count + 1 : null;

    public void Add(Turn turn)
    {
        if (turn.Sequence != _last + 1) Clear();
        _last = turn.Sequence;
        Keep(turn);
        while (_bytes > MaxBytes) RemoveFirst();
    }

    public IEnumerable<Turn> After(long sequence) => EntriesAfter(sequence).Select(entry => entry.Read());

    /// <summary>
    /// Returns the turns that have an event of one of these tasks or of their new sub-tasks, or that submit a task to one of these conversations.
    /// Few other turns are returned or parsed, so a reader that is behind does not pay for the events of all others.
    /// </summary>
    internal List<Turn> After(long sequence, IEnumerable<string> taskIds)
    {
        var (found, wanted) = (new List<Turn>(), taskIds.Select(Hash).ToHashSet());
        foreach (var turn in EntriesAfter(sequence).Where(entry => entry.Mentions(wanted)).Select(entry => entry.Read()))
        {
            found.Add(turn);
            foreach (var happened in turn.Events)
                if (happened.Submitted is { ParentId: not "" } request && wanted.Contains(Hash(request.ParentId))) wanted.Add(Hash(happened.TaskId));
        }

        return found;
    }

    /// <summary>Returns as many of the last turns as it takes to fill these bytes. Of those before this time, it returns only the very last turn.</summary>
    internal IEnumerable<Turn> Newest(int bytes, long since = 0)
    {
        var left = _bytes;
        return EntriesAfter(long.MinValue).SkipWhile(entry => (left -= entry.Size) >= bytes || (left > 0 && entry.At < since))
            .ToList().Select(entry => entry.Read());
    }

    /// <summary>Removes the turns that were decided before this time.</summary>
    internal void RemoveBefore(long time)
    {
        while (First is { } first && _turns[first].At < time) RemoveFirst();
    }

    /// <summary>Removes the texts of these tasks.</summary>
    public void Erase(EraseTasks erase)
    {
        var (ids, hashes) = (erase.Ids.ToHashSet(), erase.Ids.Select(Hash).ToHashSet());
        foreach (var entry in _turns.Values.Where(entry => entry.Mentions(hashes)).ToList())
        {
            _bytes -= entry.Size;
            Keep(entry.Read().Without(ids));
        }
    }

    public void Clear()
    {
        _turns.Clear();
        _bytes = 0;
    }

    private static int Hash(string id) => id.GetHashCode(StringComparison.Ordinal);

    private IEnumerable<Entry> EntriesAfter(long sequence)
    {
        for (var before = Math.Max(sequence, _last - _turns.Count); before < _last; before++) yield return _turns[before + 1];
    }

    private void RemoveFirst()
    {
        _turns.Remove(First!.Value, out var oldest);
        _bytes -= oldest!.Size;
    }

    private void Keep(Turn turn)
    {
        var entry = _turns[turn.Sequence] = new Entry(turn);
        _bytes += entry.Size;
    }

    private sealed class Entry(Turn turn)
    {
        private readonly byte[] _bytes = turn.Write();
        private readonly WeakReference<Turn> _turn = new(turn);
        private HashSet<int>? _ids;

        public int Size => _bytes.Length;

        public long At { get; } = turn.Events is [.., var last] ? last.At : 0;

        public Turn Read()
        {
            if (!_turn.TryGetTarget(out var read)) _turn.SetTarget(read = Turn.Read(_bytes));
            return read;
        }

        public bool Mentions(HashSet<int> ids)
        {
            _ids ??= [.. Read().Events.SelectMany(IdsOf).Select(Hash)];
            return ids.Count < _ids.Count ? _ids.Overlaps(ids) : ids.Overlaps(_ids);
        }

        private static string[] IdsOf(TaskEvent happened) =>
            happened.Submitted is { } request ? [happened.TaskId, request.ParentId, happened.Receiver!] : [happened.TaskId];
    }
}
