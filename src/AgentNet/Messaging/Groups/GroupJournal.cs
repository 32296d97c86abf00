using AgentNet.Storage;
using LinqToDB.Mapping;

namespace AgentNet.Messaging.Groups;

/// <summary>Deletes the events of groups that are older than the retention of tasks.</summary>
internal sealed class GroupJournal(Database database, AgentNetOptions options)
{
    public const string PersistenceId = "groups";

    private const int BatchSize = 500;

    // A manager that was replaced fails to write only while the row with its next number exists. Its node has exited long before this time is over.
    private static readonly TimeSpan ShortestRetention = TimeSpan.FromHours(1);

    public async Task<bool> HasExpiredAsync() => await FindExpiredAsync(long.MaxValue, limit: 1) is not null;

    /// <summary>Deletes the expired events up to a snapshot. The last one stays as an empty row, since the next event may need its number.</summary>
    public async Task DeleteExpiredAsync(long snapshot)
    {
        while (await FindExpiredAsync(snapshot, BatchSize) is { } last)
        {
            await database.WriteAsync(
            [
                $"DELETE FROM journal WHERE persistence_id = {PersistenceId} AND sequence_number < {last}",
                $"UPDATE journal SET deleted = TRUE, message = {Array.Empty<byte>()} WHERE persistence_id = {PersistenceId} AND sequence_number = {last}",
            ]);
        }
    }

    /// <summary>Returns the number of the last expired event among the first ones.</summary>
    private async Task<long?> FindExpiredAsync(long until, int limit)
    {
        if (await database.GetExpiryTimeAsync() is not { } now) return null;

        var before = now.UtcTicks - Math.Max(options.Tasks.Retention.Ticks, ShortestRetention.Ticks);
        var entries = await database.ReadAsync(db => db.ReadListAsync<Entry>(
            $"""
            SELECT sequence_number, created FROM journal
            WHERE (persistence_id, sequence_number) > ({PersistenceId}, 0) AND (persistence_id, sequence_number) <= ({PersistenceId}, {until}) AND NOT deleted
            ORDER BY persistence_id, sequence_number LIMIT {limit}
            """,
            default));
        return entries.TakeWhile(entry => entry.Created < before).LastOrDefault()?.Number;
    }

    private sealed class Entry
    {
        [Column("sequence_number")] public long Number { get; init; }
        [Column("created")] public long Created { get; init; }
    }
}
