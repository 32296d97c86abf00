using LinqToDB.Mapping;

namespace AgentNet.Tasks.Waits;

/// <summary>A signal. Its content is a payload.</summary>
[Table("signals")]
internal sealed record SignalRow
{
    [PrimaryKey, Column("id")] public string Id { get; init; } = "";
    [Column("tenant")] public string Tenant { get; init; } = "";

    /// <summary>The tenant, name and key: "acme~payment/17".</summary>
    [Column("topic")] public string Topic { get; init; } = "";

    /// <summary>Equal for signals that say the same.</summary>
    [Column("fingerprint")] public string Fingerprint { get; init; } = "";
    [Column("for_all")] public long ForAll { get; init; }
    [Column("sent_at")] public long SentAt { get; init; }
    [Column("kept_until")] public long KeptUntil { get; init; }

    /// <summary>The number of tasks that waited for the signal when it was sent.</summary>
    [Column("wakes")] public long Wakes { get; init; }

    /// <summary>The task that has taken the signal; empty for a signal that is still there.</summary>
    [Column("taken_by", CanBeNull = false)] public string TakenBy { get; init; } = "";

    /// <summary>The tenant and the hash of the person whose work has sent the signal; empty if there is none.</summary>
    [Column("sender", CanBeNull = false)] public string Sender { get; init; } = "";
}

/// <summary>A sleeping task that waits for a signal.</summary>
[Table("signal_waits")]
internal sealed class SignalWaitRow
{
    [PrimaryKey(0), Column("topic")] public string Topic { get; init; } = "";
    [PrimaryKey(1), Column("task_number")] public long TaskNumber { get; init; }
    [Column("task_id")] public string TaskId { get; init; } = "";
    [Column("tenant", CanBeNull = false)] public string Tenant { get; init; } = "";

    /// <summary>The signal that wakes the task; empty until there is one.</summary>
    [Column("signal", CanBeNull = false)] public string Signal { get; init; } = "";
}
