using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Tasks;
using AgentNet.Tenants;
using Microsoft.EntityFrameworkCore.Metadata.Builders;

namespace AgentNet.EntityFrameworkCore;

/// <summary>The proof that work has been committed, or a fence that keeps earlier attempts from committing it.</summary>
/// <remarks>The class is public and not sealed only because proxies and compiled models need that.</remarks>
[System.ComponentModel.EditorBrowsable(System.ComponentModel.EditorBrowsableState.Never)]
public class CommitRow
{
    protected internal CommitRow()
    {
    }

    /// <summary>A hash of the network, the step's idempotency key and the name of the commit.</summary>
    internal string Id { get; set; } = "";

    /// <summary>The id of the network's store, since several networks may use one table.</summary>
    internal string Network { get; set; } = "";

    /// <summary>As it is stored, with its tenant. Retries have the id of the first task. It is empty when the task has been forgotten.</summary>
    internal string TaskId { get; set; } = "";

    /// <summary>This and <see cref="Number"/> are the token of the attempt that wrote the row.</summary>
    internal long Epoch { get; set; }

    internal long Number { get; set; }

    /// <summary>The <see cref="TaskContext.TreeNumber"/> of that attempt.</summary>
    internal long Tree { get; set; }

    internal bool IsFence { get; set; }

    /// <summary>The JSON of the result, which is encrypted if the network has seal keys. Null in a fence, and when the task has been forgotten.</summary>
    internal byte[]? Result { get; set; }

    /// <summary>When the cleaner next looks whether the task still exists, in milliseconds since 1970.</summary>
    internal long CheckAt { get; set; }

    internal Token Writer => new() { Epoch = Epoch, Number = Number };

    internal static IQueryable<CommitRow> In(DbContext db) => db.Set<CommitRow>().IgnoreQueryFilters().AsNoTracking();

    internal static void RequireTable(DbContext db)
    {
        if (db.Model.FindEntityType(typeof(CommitRow)) is null)
            throw new InvalidOperationException($"{db.GetType().Name} has no commit log. Call AddAgentNetCommitLog() in OnModelCreating, and add a migration.");
        if (!db.Database.IsRelational())
            throw new InvalidOperationException($"The commit log needs a relational database, not {db.Database.ProviderName}. In tests, use SQLite.");
    }

    internal static void Configure(EntityTypeBuilder<CommitRow> table)
    {
        table.HasKey(row => row.Id);
        table.Property(row => row.Id).HasMaxLength(32).ValueGeneratedNever();
        table.Property(row => row.Network).HasMaxLength(64);
        table.Property(row => row.TaskId).HasMaxLength(TenantId.MaxLength + 1 + TaskRequestRules.MaxIdLength);
        table.Property(row => row.Epoch);
        table.Property(row => row.Number);
        table.Property(row => row.Tree);
        table.Property(row => row.IsFence);
        table.Property(row => row.Result);
        table.Property(row => row.CheckAt);
        table.HasIndex(row => row.TaskId);
        table.HasIndex(row => row.CheckAt);
    }
}
