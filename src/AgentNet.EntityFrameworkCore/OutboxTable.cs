using System.Globalization;

namespace AgentNet.EntityFrameworkCore;

/// <summary>The relay's statements. None uses SaveChanges, so the application's own logic for saving does not run for them.</summary>
internal sealed class OutboxTable(DbContext db)
{
    /// <summary>How long other relays leave claimed entries alone. If two send the same entry anyway, its id makes that harmless.</summary>
    public static readonly TimeSpan ClaimTime = TimeSpan.FromSeconds(10);

    private const int BatchSize = 100;

    private IQueryable<OutboxEntry> Pending => db.Set<OutboxEntry>().IgnoreQueryFilters().AsNoTracking().Where(entry => entry.FailedAt == null);

    /// <summary>Returns when the first entry is due, or null if there is none.</summary>
    public async Task<long?> FindDueTimeAsync(CancellationToken cancellationToken)
    {
        // EF Core logs each command that it executes, so an idle relay would fill the application's log.
        await db.Database.OpenConnectionAsync(cancellationToken);
        try
        {
            await using var command = Pending.OrderBy(entry => entry.DueAt).Select(entry => entry.DueAt).Take(1).CreateDbCommand();
            return await command.ExecuteScalarAsync(cancellationToken) is { } due ? Convert.ToInt64(due, CultureInfo.InvariantCulture) : null;
        }
        finally
        {
            await db.Database.CloseConnectionAsync();
        }
    }

    /// <summary>Claims the due entries of some sequences. Returns all their pending entries in order, also those that it has not claimed.</summary>
    public async Task<List<OutboxEntry>> ClaimAsync(Guid claim, long now, CancellationToken cancellationToken)
    {
        var due = Pending.Where(entry => entry.DueAt <= now);
        var oldest = await due.OrderBy(entry => entry.CreatedAt).Select(entry => entry.Sequence).Take(BatchSize).ToListAsync(cancellationToken);
        var sequences = oldest.Distinct().ToList();
        var until = now + (long)ClaimTime.TotalMilliseconds;
        await due.Where(entry => sequences.Contains(entry.Sequence)).ExecuteUpdateAsync(
            set => set
                .SetProperty(entry => entry.Claim, claim)
                .SetProperty(entry => entry.DueAt, until)
                .SetProperty(entry => entry.UnconfirmedSince, entry => entry.UnconfirmedSince ?? now),
            cancellationToken);
        return await Pending.Where(entry => sequences.Contains(entry.Sequence)).OrderBy(entry => entry.Position).ToListAsync(cancellationToken);
    }

    /// <summary>Deletes entries that the network has accepted, even if another relay has claimed them meanwhile.</summary>
    public async Task DeleteAsync(IEnumerable<OutboxEntry> accepted)
    {
        foreach (var ids in accepted.Select(entry => entry.Id).Chunk(BatchSize))
            await db.Set<OutboxEntry>().IgnoreQueryFilters().Where(entry => Enumerable.Contains(ids, entry.Id)).ExecuteDeleteAsync();
    }

    /// <summary>Ends the claim of an entry, and stores its error and when it is due again.</summary>
    public Task ReleaseAsync(OutboxEntry changed) => Pending.Where(row => row.Id == changed.Id && row.Claim == changed.Claim).ExecuteUpdateAsync(set => set
        .SetProperty(entry => entry.Claim, (Guid?)null)
        .SetProperty(entry => entry.DueAt, changed.DueAt)
        .SetProperty(entry => entry.UnconfirmedSince, changed.UnconfirmedSince)
        .SetProperty(entry => entry.FailedAt, changed.FailedAt)
        .SetProperty(entry => entry.ErrorCode, changed.ErrorCode)
        .SetProperty(entry => entry.Error, changed.Error)
        .SetProperty(entry => entry.ErrorSince, changed.ErrorSince));

    /// <summary>Ends the claim of entries that were not sent in this round.</summary>
    public async Task PostponeAsync(IEnumerable<OutboxEntry> unsent, Guid claim, long claimedAt, long dueAt)
    {
        foreach (var ids in unsent.Select(entry => entry.Id).Chunk(BatchSize))
        {
            await Pending.Where(entry => Enumerable.Contains(ids, entry.Id) && entry.Claim == claim).ExecuteUpdateAsync(set => set
                .SetProperty(entry => entry.Claim, (Guid?)null)
                .SetProperty(entry => entry.DueAt, dueAt)
                .SetProperty(entry => entry.UnconfirmedSince, entry => entry.UnconfirmedSince == claimedAt ? null : entry.UnconfirmedSince));
        }
    }
}
