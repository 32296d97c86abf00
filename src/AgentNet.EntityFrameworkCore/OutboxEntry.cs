using AgentNet.Common;
using AgentNet.People;
using AgentNet.Tasks;
using AgentNet.Tenants;
using Microsoft.EntityFrameworkCore.Metadata.Builders;

namespace AgentNet.EntityFrameworkCore;

/// <summary>A task or signal in the application's database, not yet accepted by the cluster. Query them with <c>db.Set&lt;OutboxEntry&gt;()</c>.</summary>
/// <remarks>The class is not sealed, since a model with lazy-loading proxies refuses sealed entities.</remarks>
public class OutboxEntry
{
    internal const int MaxNameLength = 200;
    internal const int MaxErrorLength = 2000;
    internal const int MaxErrorCodeLength = 100;

    protected internal OutboxEntry()
    {
    }

    public string Id { get; internal set; } = "";

    public OutboxEntryKind Kind { get; internal set; }

    /// <summary>The capability of the task, or the name of the signal.</summary>
    public string Name { get; internal set; } = "";

    /// <summary>The id of the task or signal. It equals <see cref="Id"/> unless the caller has chosen one.</summary>
    public string TargetId { get; internal set; } = "";

    public string? Tenant { get; internal set; }

    /// <summary>The user to whom the task belongs, or whose task has sent the signal.</summary>
    public string? Person { get; internal set; }

    public DateTimeOffset CreatedAt { get; internal set; }

    /// <summary>When the relay gave up. Null while it still tries.</summary>
    public DateTimeOffset? FailedAt { get; internal set; }

    /// <summary>The code of the last error, for `agentnet explain`.</summary>
    public string? ErrorCode { get; internal set; }

    public string? Error { get; internal set; }

    /// <summary>Whether the caller has acted as <see cref="Person"/>, so that the ids in the request are those of that person.</summary>
    internal bool ActsAsPerson { get; set; }

    /// <summary>The request or the signal, which is encrypted if the network has seal keys.</summary>
    internal byte[] Content { get; set; } = [];

    /// <summary>Names the DbContext that has added the entry. Entries of one sequence are sent in the order of their positions.</summary>
    internal string Sequence { get; set; } = "";

    internal long Position { get; set; }

    /// <summary>When a relay may claim the entry, in milliseconds since 1970. It is 0 at first, so the writer's clock does not matter.</summary>
    internal long DueAt { get; set; }

    /// <summary>The round of a relay that has claimed the entry until <see cref="DueAt"/>.</summary>
    internal Guid? Claim { get; set; }

    /// <summary>The time of the first attempt whose outcome is unknown. The network may have the entry since then.</summary>
    internal long? UnconfirmedSince { get; set; }

    /// <summary>The time of the first error with <see cref="ErrorCode"/>.</summary>
    internal long? ErrorSince { get; set; }

    /// <summary>Sends a failed entry again, after the next SaveChanges.</summary>
    /// <exception cref="InvalidOperationException">The entry has not failed.</exception>
    public void Retry()
    {
        if (FailedAt is null) throw new InvalidOperationException($"The outbox entry {Id} has not failed, so the relay still retries it by itself.");

        FailedAt = null;
        ErrorCode = null;
        Error = null;
        ErrorSince = null;
        UnconfirmedSince = null;
        DueAt = 0;
    }

    /// <summary>Uses only types that all providers can compare. SQLite cannot compare a DateTimeOffset.</summary>
    internal static void Configure(EntityTypeBuilder<OutboxEntry> table)
    {
        table.HasKey(entry => entry.Id);
        table.Property(entry => entry.Id).HasMaxLength(32).ValueGeneratedNever();
        table.Property(entry => entry.Kind).HasConversion<string>().HasMaxLength(20);
        table.Property(entry => entry.Name).HasMaxLength(MaxNameLength);
        table.Property(entry => entry.TargetId).HasMaxLength(TenantId.MaxLength + 1 + TaskRequestRules.MaxIdLength);
        table.Property(entry => entry.Tenant).HasMaxLength(TenantId.MaxLength);
        table.Property(entry => entry.Person).HasMaxLength(PersonId.MaxLength);
        table.Property(entry => entry.ActsAsPerson);
        table.Property(entry => entry.CreatedAt).HasConversion(time => time.ToUnixTimeMilliseconds(), time => DateTimeOffset.FromUnixTimeMilliseconds(time));
        table.Property(entry => entry.FailedAt)
            .HasConversion(time => time!.Value.ToUnixTimeMilliseconds(), time => DateTimeOffset.FromUnixTimeMilliseconds(time));
        table.Property(entry => entry.ErrorCode).HasMaxLength(MaxErrorCodeLength);
        table.Property(entry => entry.Error).HasMaxLength(MaxErrorLength);
        table.Property(entry => entry.Content);
        table.Property(entry => entry.Sequence).HasMaxLength(50);
        table.Property(entry => entry.Position);
        table.Property(entry => entry.DueAt);
        table.Property(entry => entry.Claim);
        table.Property(entry => entry.UnconfirmedSince);
        table.Property(entry => entry.ErrorSince);
        table.HasIndex(entry => entry.Sequence);
    }
}
