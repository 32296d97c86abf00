using AgentNet.Messages;
using AgentNet.Replication;

namespace AgentNet.State;

/// <summary>
/// A part of the shared state, which is replicated to all nodes. Every write is a version that lists the versions it replaces,
/// so versions that were written at the same time are all kept until a later write replaces them. A counter is the sum of its
/// versions: each node replaces only its own.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class StateBucket : SortedBucket<StateBucket, StateField>, IBucket
{
    /// <summary>The maximum size in bytes. Sixteen buckets are sent in one message, which must stay below the frame size of 4 MiB.</summary>
    public const int MaxSize = 192 << 10;

    public static readonly StateBucket Empty = new();

    // After this time a write has reached every node, and no node still has the versions that it replaced.
    private static readonly TimeSpan TimeToSpread = TimeSpan.FromMinutes(10);

    public static string KeyPrefix => "state";

    public IEnumerable<StateField> Find(string key) => Entries.Values.Where(field => field.Key == key);

    /// <summary>Writes a field of a key, or removes it if the value is null.</summary>
    public StateBucket With(string key, StateKind kind, string name, ByteString? value, string node, DateTimeOffset now, bool isDurable) =>
        With(key, kind, name, value, node, now, isDurable, writer: "");

    internal StateBucket With(string key, StateKind kind, string name, ByteString? value, string node, DateTimeOffset now, bool isDurable, string writer)
    {
        var field = Get(key, kind, name);
        var version = Replace(field.Versions, node, now.ToUnixTimeMilliseconds(), isDurable);
        (version.Value, version.Removed, version.Writer) = (value ?? ByteString.Empty, value is null, writer);
        return With(WithVersions(field, [version]));
    }

    public StateBucket WithCount(string key, long added, string node, DateTimeOffset now, bool isDurable)
    {
        // Each node that ever counted leaves a part of the sum, and there may be many such nodes. So each part belongs to one day.
        // Parts from before yesterday no longer change and are known to all nodes, so each node merges them into the same single version.
        var today = new DateTimeOffset(now.UtcDateTime.Date, TimeSpan.Zero);
        var field = Get(key, StateKind.Counter, "");
        var versions = Settle(field.Versions, today.AddDays(-1));

        var part = $"{node}/{today:yyyy-MM-dd}";
        var replaced = versions.Where(version => version.Removed || version.Written.Node == part).ToList();
        var next = Replace(replaced, part, now.ToUnixTimeMilliseconds(), isDurable);
        next.Count = replaced.Sum(version => version.Count) + added;
        return With(WithVersions(field, versions.Except(replaced).Append(next)));
    }

    /// <summary>Removes all versions of a key that this node knows. Values that others write at the same time are kept.</summary>
    public StateBucket Without(string key, string node, DateTimeOffset now) => Find(key)
        .Where(field => field.Versions.Any(version => !version.Removed))
        .Aggregate(this, (bucket, field) => bucket.With(key, field.Kind, field.Name, value: null, node, now, isDurable: false));

    /// <summary>Merges a field from another node or the store.</summary>
    internal StateBucket MergeField(StateField field) => With(Entries.TryGetValue(IdOf(field), out var ours) ? Merge(ours, field) : field);

    internal StateField FindValue(string key) => Get(key, StateKind.Value, "");

    public StateFields ToMessage() => new() { Fields = { Entries.Values } };

    public static StateBucket FromMessage(StateFields message) => Empty.Of(message.Fields);

    // The id is unique, since keys contain no spaces.
    protected override string IdOf(StateField field) => $"{field.Key} {(int)field.Kind} {field.Name}";

    protected override long TimeOf(StateField field) => field.Versions.Max(version => version.Written.Version);

    public override bool IsForgotten(StateField field, long newest) =>
        field.Versions.All(version => version.Removed && version.Written.Version < newest - TimeToSpread.TotalMilliseconds);

    protected override StateField Merge(StateField ours, StateField theirs)
    {
        var all = ours.Versions.Union(theirs.Versions).ToList();
        return WithVersions(ours, all.Where(version => !all.Exists(other => Replaces(other, version))));
    }

    private static bool Replaces(StateVersion version, StateVersion other) =>
        version.Written.Node == other.Written.Node
            ? version.Written.Version > other.Written.Version
            : VectorClock.Covers(version.Replaced, [other.Written]);

    /// <summary>Creates a version that replaces others, also on nodes that receive those later.</summary>
    private static StateVersion Replace(IReadOnlyCollection<StateVersion> replaced, string node, long now, bool isDurable)
    {
        var time = replaced.Select(version => version.Written.Version + 1).Append(now).Max();
        var clock = replaced.Select(version => new NodeVersion(version.Written) { ReplacedAt = time })
            .Concat(replaced.SelectMany(version => version.Replaced).Where(version => version.ReplacedAt > time - TimeToSpread.TotalMilliseconds));
        return new StateVersion
        {
            Written = new NodeVersion { Node = node, Version = time },
            Replaced = { VectorClock.Merge(clock, []).Where(version => version.Node != node) },
            Durable = isDurable || replaced.Any(version => version.Durable),
        };
    }

    private static List<StateVersion> Settle(IReadOnlyCollection<StateVersion> versions, DateTimeOffset before)
    {
        var time = before.ToUnixTimeMilliseconds();
        var old = versions.Where(version => !version.Removed && version.Written.Version < time).ToList();
        if (old.All(version => version.Written.Node == "")) return [.. versions];

        var sum = new StateVersion
        {
            Written = new NodeVersion { Version = time },
            Replaced =
            {
                // Keep what the previous sum has replaced: that sum may have been made just before midnight.
                VectorClock.Merge(old.Select(version => new NodeVersion(version.Written) { ReplacedAt = time }), old.SelectMany(version => version.Replaced))
                    .Where(version => version.Node != "" && version.ReplacedAt >= before.AddDays(-1).ToUnixTimeMilliseconds()),
            },
            Count = old.Sum(version => version.Count),
            Durable = old.Exists(version => version.Durable),
        };
        return [.. versions.Except(old), sum];
    }

    private StateField Get(string key, StateKind kind, string name)
    {
        var field = new StateField { Key = key, Kind = kind, Name = name };
        return Entries.GetValueOrDefault(IdOf(field)) ?? field;
    }

    private static StateField WithVersions(StateField field, IEnumerable<StateVersion> versions) => new()
    {
        Key = field.Key,
        Kind = field.Kind,
        Name = field.Name,
        Versions = { versions.OrderBy(version => version.Written.Node, StringComparer.Ordinal) },
    };
}
