using System.Collections.Immutable;
using Akka.DistributedData;

namespace AgentNet.Replication;

/// <summary>One of the 64 keys that entries are distributed over, so that a change sends one small bucket instead of all entries.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class BucketKey<TBucket> : Key<TBucket>
    where TBucket : IBucket
{
    public static readonly ImmutableArray<BucketKey<TBucket>> All = [.. Enumerable.Range(0, 64).Select(number => new BucketKey<TBucket>(number))];

    private BucketKey(int number)
        : base($"{TBucket.KeyPrefix}-{number:x2}") => Number = number;

    public int Number { get; }

    public static BucketKey<TBucket> For(string id)
    {
        // FNV-1a, since every node and build must get the same result, which string.GetHashCode does not guarantee.
        var hash = 2166136261u;
        foreach (var character in id) hash = (hash ^ character) * 16777619;
        return All[(int)(hash % (uint)All.Length)];
    }
}
