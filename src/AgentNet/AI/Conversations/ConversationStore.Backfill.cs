namespace AgentNet.Storage;

/// <summary>Brings the table "conversations" in line with the journal, which is the only place where earlier releases write and delete conversations.</summary>
public sealed partial class ConversationStore
{
    private const int EntryBatchSize = 5_000;

    // In PostgreSQL, an entry can become visible after those with higher numbers. So the newest ones are read again, until they are this far back or old.
    private const int UnsettledEntries = 10_000;
    private static readonly TimeSpan TimeToSettle = TimeSpan.FromSeconds(30);

    private readonly SemaphoreSlim _catchingUp = new(1);
    private (long Entry, long At)? _seen;

    /// <summary>Adds what earlier releases have written since the last call on any node, in batches. After a failure, the next call continues.</summary>
    internal async Task CatchUpAsync(CancellationToken cancellationToken)
    {
        await _catchingUp.WaitAsync(cancellationToken);
        try
        {
            var (listed, last) = await database.ReadAsync(async db => (
                await db.ReadValueAsync<long?>($"SELECT entry FROM conversations_backfill", cancellationToken) ?? 0,
                await db.ReadValueAsync<long?>($"SELECT MAX(ordering) FROM journal", cancellationToken) ?? 0));
            var settled = FindSettledEntry(last);
            for (var after = listed; after < last;)
            {
                var (found, end) = await ReadUnlistedAsync(after, last, cancellationToken);
                foreach (var some in found.Chunk(BatchSize))
                    await database.WriteAsync(ConversationRow.Save(database, some.Select(row => (row.Id[Prefix.Length..], row.LastAt))), cancellationToken);
                if (Math.Min(end, settled) is var done && done > after) await database.WriteAsync([SaveProgress(done)], cancellationToken);
                after = end;
            }
        }
        finally
        {
            _catchingUp.Release();
        }
    }

    /// <summary>Deletes those of the next rows whose conversations an earlier release has forgotten. Returns the last id, or null after the last row.</summary>
    internal async Task<string?> DeleteForgottenAsync(string after, int limit, CancellationToken cancellationToken)
    {
        var rows = await database.ReadAsync(db => db.ReadListAsync<ConversationRow>(
            $"SELECT id, CASE WHEN {IsInJournal} THEN last_at ELSE 0 END AS last_at FROM conversations WHERE id > {after} ORDER BY id LIMIT {limit}",
            cancellationToken));
        foreach (var ids in rows.Where(row => row.LastAt == 0).Select(row => row.Id).Chunk(BatchSize))
            await database.WriteAsync([$"DELETE FROM conversations WHERE id IN ({ids}) AND NOT ({IsInJournal})"], cancellationToken);
        return rows.Count < limit ? null : rows[^1].Id;
    }

    private static Statement SaveProgress(long entry) =>
        $"INSERT INTO conversations_backfill(id, entry) VALUES (1, {entry}) ON CONFLICT (id) DO UPDATE SET entry = excluded.entry";

    private long FindSettledEntry(long last)
    {
        var seen = _seen ??= (last, database.Clock.GetTimestamp());
        if (database.Clock.GetElapsedTime(seen.At) < TimeToSettle) return last - UnsettledEntries;

        _seen = (last, database.Clock.GetTimestamp());
        return Math.Max(seen.Entry, last - UnsettledEntries);
    }

    /// <summary>Returns the conversations of the next entries whose rows are missing or older, and the last of these entries.</summary>
    private Task<(List<ConversationRow> Found, long End)> ReadUnlistedAsync(long after, long last, CancellationToken cancellationToken) =>
        database.ReadAsync(async db =>
        {
            // Most numbers of an old journal belong to deleted turns.
            var first = last - after <= EntryBatchSize
                ? after
                : await db.ReadValueAsync<long?>($"SELECT MIN(ordering) FROM journal WHERE ordering > {after}", cancellationToken) ?? last;
            var end = Math.Min(last, first + EntryBatchSize);
            var found = await db.ReadListAsync<ConversationRow>(
                $"""
                SELECT id, last_at FROM (
                    SELECT persistence_id || '' AS id, MAX(created) AS last_at FROM journal
                    WHERE ordering > {after} AND ordering <= {end} AND substr(persistence_id, 1, length({Prefix})) = {Prefix} AND persistence_id LIKE '%@%'
                    GROUP BY 1) entries
                WHERE last_at > COALESCE((SELECT listed.last_at FROM conversations listed WHERE listed.id = substr(entries.id, length({Prefix}) + 1)), 0)
                """,
                cancellationToken);
            return (found, end);
        });
}
