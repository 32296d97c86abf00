using LinqToDB.Mapping;

namespace AgentNet.Storage;

/// <summary>
/// A task that has ended or sleeps. The columns beside <see cref="Info"/> are for searching. This class is not beside the TaskStore, since the audit log,
/// which lies below the tasks, reads these rows too.
/// </summary>
/// <remarks>Without CanBeNull, linq2db adds "OR column IS NULL" to a comparison, and the database then cannot use a partial index.</remarks>
[Table("tasks")]
internal sealed class TaskRow
{
    [PrimaryKey, Column("number")] public long Number { get; init; }
    [Column("id", CanBeNull = false)] public string Id { get; init; } = "";
    [Column("state")] public int State { get; init; }
    [Column("capability", CanBeNull = false)] public string Capability { get; init; } = "";
    [Column("agent", CanBeNull = false)] public string Agent { get; init; } = "";
    [Column("batch_id", CanBeNull = false)] public string BatchId { get; init; } = "";
    [Column("parent_id", CanBeNull = false)] public string ParentId { get; init; } = "";

    /// <summary>The labels, each between line feeds, so that a search finds only whole labels.</summary>
    [Column("labels", CanBeNull = false)] public string Labels { get; init; } = "";
    [Column("submitted_at")] public long SubmittedAt { get; init; }
    [Column("ended_at")] public long EndedAt { get; init; }
    [Column("info")] public byte[] Info { get; init; } = [];
    [Column("tenant", CanBeNull = false)] public string Tenant { get; init; } = "";

    /// <summary>When a sleeping task wakes at the latest; 0 for a task that has ended.</summary>
    [Column("wake_at")] public long WakeAt { get; init; }
    [Column("is_held")] public long IsHeld { get; init; }
    [Column("person", CanBeNull = false)] public string Person { get; init; } = "";

    /// <summary>1 for a question that the person of the task does not see.</summary>
    [Column("is_hidden")] public long IsHidden { get; init; }
}
