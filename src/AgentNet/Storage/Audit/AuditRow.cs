using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using AgentNet.Audit;
using AgentNet.Messages;
using LinqToDB.Mapping;

namespace AgentNet.Storage.Audit;

/// <summary>A row of the audit log.</summary>
[Table("audit")]
internal sealed class AuditRow
{
    /// <summary>The action of a row about older rows that were deleted. Its target is the last of them.</summary>
    public const string RowsExpired = "audit.expire";

    /// <summary>The action of a row about deleted tasks. Its target is the time before which they had ended.</summary>
    public const string TasksExpired = "tasks.expire";

    /// <summary>The action of a row with the hashes of tasks that have ended.</summary>
    public const string TasksEnded = "tasks.end";

    [PrimaryKey, Column("number")] public long Number { get; set; }
    [Column("at")] public long At { get; init; }
    [Column("client", CanBeNull = false)] public string Client { get; init; } = "";
    [Column("tenant", CanBeNull = false)] public string Tenant { get; init; } = "";
    [Column("role")] public string Role { get; init; } = "";
    [Column("action", CanBeNull = false)] public string Action { get; init; } = "";
    [Column("target", CanBeNull = false)] public string Target { get; init; } = "";
    [Column("outcome", CanBeNull = false)] public string Outcome { get; init; } = "";
    [Column("count")] public long Count { get; set; } = 1;

    /// <summary>The tasks that the row is about, as <see cref="AuditedTasks"/>. They are in a table of their own, as long as the tasks themselves.</summary>
    public byte[]? Tasks { get; set; }

    /// <summary>Returns the statement that stores what belongs to this row in another table. It gets the number of the row.</summary>
    public Func<long, Statement>? InsertDetails { get; set; }

    /// <summary>The hash of <see cref="Tasks"/>; empty if the row is not about tasks.</summary>
    [Column("tasks_hash")] public byte[] TasksHash { get; init; } = [];

    /// <summary>The hash of the row before.</summary>
    [Column("previous")] public byte[] Previous { get; set; } = [];

    [Column("hash")] public byte[] Hash { get; set; } = [];

    public static AuditRow Of(AuditEntry entry, DateTimeOffset at) => new()
    {
        At = at.ToUnixTimeMilliseconds(),
        Client = entry.Client,
        Tenant = entry.Tenant,
        Role = entry.Role,
        Action = entry.Action,
        Target = entry.Target,
        Outcome = entry.Outcome,
    };

    public static AuditRow Of(string action, AuditedTasks tasks)
    {
        var content = tasks.ToByteArray();
        return new AuditRow
        {
            At = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(),
            Action = action,
            Outcome = AuditEntry.Done,
            Count = tasks.Numbers.Count,
            Tasks = content,
            TasksHash = SHA256.HashData(content),
        };
    }

    public AuditRecord ToRecord() => new(
        Number, DateTimeOffset.FromUnixTimeMilliseconds(At), new AuditEntry(Action, Target, Outcome) { Client = Client, Tenant = Tenant, Role = Role }, Count, Convert.ToHexStringLower(Hash));

    /// <summary>Appends this row to the last one.</summary>
    public void Follow(AuditRow? last)
    {
        (Number, Previous) = ((last?.Number ?? 0) + 1, last?.Hash ?? []);
        Hash = ComputeHash();
    }

    public bool IsIntact() => ComputeHash().AsSpan().SequenceEqual(Hash) && (Tasks is null || SHA256.HashData(Tasks).AsSpan().SequenceEqual(TasksHash));

    /// <summary>Returns the hash of all fields, each on its own line. docs/secure/audit.md describes it, so that other programs can verify the log too.</summary>
    public byte[] ComputeHash()
    {
        string[] fields = [Convert.ToHexStringLower(Previous), Write(Number), Write(At), Client, Tenant, Role, Action, Target, Outcome, Write(Count), Convert.ToHexStringLower(TasksHash)];
        return SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', fields.Select(field => field.Replace("\\", "\\\\").Replace("\n", "\\n")))));
    }

    private static string Write(long number) => number.ToString(CultureInfo.InvariantCulture);
}

/// <summary>The <see cref="AuditRow.Tasks"/> of a row.</summary>
[Table("audit_tasks")]
internal sealed class AuditTasksRow
{
    [PrimaryKey, Column("number")] public long Number { get; init; }
    [Column("content")] public byte[] Content { get; init; } = [];
}
