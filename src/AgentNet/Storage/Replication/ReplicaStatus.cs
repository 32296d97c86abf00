using AgentNet.Messages;

namespace AgentNet.Storage.Replication;

/// <summary>What a replica knows about itself and the others.</summary>
/// <param name="Term">Grows with each election.</param>
/// <param name="Leader">The address of the replica that accepts writes, or null if none is known.</param>
/// <param name="IsLeader">Whether this replica is the leader.</param>
/// <param name="LastEntry">The last entry of this replica's log.</param>
/// <param name="CommittedEntry">The last entry that a majority has stored, as far as this replica knows.</param>
/// <param name="AppliedEntry">The last entry in this replica's SQLite file.</param>
/// <param name="Members">All replicas.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ReplicaStatus(long Term, string? Leader, bool IsLeader, long LastEntry, long CommittedEntry, long AppliedEntry, IReadOnlyList<ReplicaMember> Members);

/// <summary>One of the replicas, as another one sees it.</summary>
/// <param name="Address">Where its node listens for the others, as HOST:PORT.</param>
/// <param name="IsReachable">Whether it answers; null if this was not tried yet.</param>
/// <param name="AppliedEntry">The last entry that was in its file when it last answered.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ReplicaMember(string Address, bool? IsReachable, long? AppliedEntry)
{
    /// <summary>Whether its disk has no space for more data, or cannot be written for another reason.</summary>
    public bool IsFull { get; init; }

    /// <summary>The copy of the store that it is getting, or null.</summary>
    internal CopyProgress? Copy { get; init; }

    internal long StoreBytes { get; init; }

    internal long FreeBytes { get; init; }

    internal static ReplicaMember From(string address, ReplicaReply reply) => new(address, IsReachable: true, reply.Entry)
    {
        IsFull = reply.IsFull,
        StoreBytes = reply.StoreBytes,
        FreeBytes = reply.FreeBytes,
        Copy = reply.HasCopyReceivedBytes
            ? new(reply.CopyReceivedBytes, reply.CopyBytes) { Entry = reply.CopyEntry, Problem = reply.CopyProblem.Length > 0 ? reply.CopyProblem : null }
            : null,
    };
}
