using System.Collections.Immutable;
using Akka.DistributedData;

namespace AgentNet.Replication;

/// <summary>
/// The entries under one key of Distributed Data. They are sorted, because the replicator compares nodes by the bytes
/// of their data: Akka's own dictionaries write equal content in different orders and would gossip endlessly.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class SortedBucket<TBucket, TEntry> : IDeltaReplicatedData<TBucket, TBucket>, IReplicatedDelta
    where TBucket : SortedBucket<TBucket, TEntry>
{
    private static readonly ImmutableSortedDictionary<string, TEntry> NoEntries = ImmutableSortedDictionary.Create<string, TEntry>(StringComparer.Ordinal);

    public ImmutableSortedDictionary<string, TEntry> Entries { get; private set; } = NoEntries;

    /// <summary>A bucket with only the entries that changed since the last gossip; null when none did.</summary>
    public TBucket Delta { get; private set; } = null!;

    public TBucket Merge(TBucket other)
    {
        var merged = Entries.ToBuilder();
        foreach (var (id, theirs) in other.Entries)
            merged[id] = merged.TryGetValue(id, out var ours) ? Merge(ours, theirs) : theirs;
        if (merged.Count == 0) return Create(NoEntries);

        // All nodes that have the newest entry remove the same old ones.
        var newest = merged.Values.Max(TimeOf);
        merged.RemoveRange(merged.Where(entry => IsForgotten(entry.Value, newest)).Select(entry => entry.Key).ToList());
        return Create(merged.ToImmutable());
    }

    public TBucket MergeDelta(TBucket other) => Merge(other);

    public TBucket ResetDelta() => Create(Entries);

    public override bool Equals(object? other) => other is TBucket bucket && bucket.Entries.Values.SequenceEqual(Entries.Values);

    public override int GetHashCode() => Entries.Count;

    protected abstract string IdOf(TEntry entry);

    /// <summary>The time at which the entry was written.</summary>
    protected abstract long TimeOf(TEntry entry);

    /// <summary>Whether an entry was deleted so long before the newest one was written that all nodes know, and it can be dropped.</summary>
    public abstract bool IsForgotten(TEntry entry, long newest);

    /// <summary>Merges two versions of an entry. The result must not depend on the order of merges, or on their number.</summary>
    protected abstract TEntry Merge(TEntry ours, TEntry theirs);

    protected TBucket With(TEntry entry) =>
        Create(Entries.SetItem(IdOf(entry), entry), Create((Delta?.Entries ?? NoEntries).SetItem(IdOf(entry), entry)));

    protected TBucket Of(IEnumerable<TEntry> entries) => Create(NoEntries.AddRange(entries.Select(entry => KeyValuePair.Create(IdOf(entry), entry))));

    private TBucket Create(ImmutableSortedDictionary<string, TEntry> entries, TBucket? delta = null)
    {
        var bucket = (SortedBucket<TBucket, TEntry>)MemberwiseClone();
        (bucket.Entries, bucket.Delta) = (entries, delta!);
        return (TBucket)bucket;
    }

    // The untyped members that the replicator calls.
    IReplicatedDelta IDeltaReplicatedData.Delta => Delta;
    IReplicatedData IDeltaReplicatedData.MergeDelta(IReplicatedDelta other) => Merge((TBucket)other);
    IReplicatedData IDeltaReplicatedData.ResetDelta() => ResetDelta();
    IReplicatedData IReplicatedData.Merge(IReplicatedData other) => Merge((TBucket)other);
    IDeltaReplicatedData IReplicatedDelta.Zero => Create(NoEntries);
}
