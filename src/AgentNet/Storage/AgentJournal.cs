using System.Collections.Concurrent;
using AgentNet.Messages;
using Akka.Serialization;

namespace AgentNet.Storage;

/// <summary>What Akka.Persistence does not offer for the journal of an agent: cutting it in one transaction, and reading it without its actor.</summary>
internal sealed class AgentJournal(Database database) : ITurnSource
{
    private const string Prefix = SystemNames.AgentJournalPrefix;
    private const int BatchSize = 500;

    /// <summary>The writes of this node that have not ended, by persistence id. The last write of an actor can outlive it.</summary>
    public ConcurrentDictionary<string, Task> Writes { get; } = [];

    /// <summary>Reads the snapshot and the events after it with one statement. Returns null if the agent has neither.</summary>
    public async Task<StoredAgent?> ReadAsync(string persistenceId, Serialization serialization)
    {
        if (Writes.TryGetValue(persistenceId, out var write)) await write.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        var rows = await database.ReadRowsAsync(
            $"""
            SELECT sequence_number, 0, CASE WHEN NOT deleted THEN message END, identifier, manifest FROM journal WHERE persistence_id = {persistenceId}
                AND sequence_number > COALESCE((SELECT MAX(sequence_number) FROM snapshot WHERE persistence_id = {persistenceId}), 0)
            UNION ALL SELECT sequence_number, 1, snapshot, serializer_id, manifest FROM snapshot WHERE persistence_id = {persistenceId} ORDER BY 1, 2
            """,
            row => (Number: row.GetInt64(0), IsSnapshot: row.GetInt32(1) == 1, Content: row.GetValue(2) as byte[], Serializer: row.GetInt32(3),
                Manifest: row.GetValue(4) as string));
        var values = rows.Skip(Math.Max(0, rows.FindLastIndex(row => row.IsSnapshot))).Where(row => row.Content is not null)
            .Select(row => (IMessage)serialization.Deserialize(row.Content, row.Serializer, row.Manifest));
        return rows.Count == 0 ? null : new StoredAgent(rows[^1].Number, [.. values]);
    }

    /// <summary>Replaces the events before this one by a snapshot. The newest event stays, since an agent exists as long as its journal has one.</summary>
    public Task CutAsync(string agentId, long sequenceNr, AgentSnapshot snapshot)
    {
        var id = SystemNames.AgentJournalPrefix + agentId;
        return database.WriteAsync(
        [
            Statement.MustChange(
                $"""
                INSERT INTO snapshot(persistence_id, sequence_number, created, snapshot, manifest, serializer_id)
                SELECT persistence_id, sequence_number, created, {snapshot.ToByteArray()}, {nameof(AgentSnapshot)}, identifier FROM journal
                WHERE persistence_id = {id} AND sequence_number = {sequenceNr} ON CONFLICT DO NOTHING
                """),
            $"DELETE FROM snapshot WHERE persistence_id = {id} AND sequence_number < {sequenceNr}",
            $"DELETE FROM journal WHERE persistence_id = {id} AND sequence_number < {sequenceNr}",
        ]);
    }

    /// <summary>Whether there is a snapshot after this event.</summary>
    public bool WasCutAfter(string agentId, long sequenceNr) => database.Read(db => db.ReadValue<long>(
        $"SELECT COUNT(*) FROM snapshot WHERE persistence_id = {SystemNames.AgentJournalPrefix + agentId} AND sequence_number > {sequenceNr}")) > 0;

    public async Task<List<ConversationTurn>> ReadTurnsAsync(string conversation)
    {
        // One statement, so that a cut happens entirely before or after it.
        var id = SystemNames.AgentJournalPrefix + conversation;
        var rows = await database.ReadRowsAsync(
            $"""
            SELECT sequence_number, 0, message FROM journal WHERE persistence_id = {id} AND manifest = {nameof(ConversationTurn)}
            UNION ALL SELECT sequence_number, 1, snapshot FROM snapshot WHERE persistence_id = {id} ORDER BY 1, 2
            """,
            row => (IsSnapshot: row.GetInt32(1) == 1, Content: (byte[])row.GetValue(2)));
        var snapshot = rows.FindLastIndex(row => row.IsSnapshot);
        IEnumerable<ConversationTurn> earlier = snapshot < 0 ? [] : AgentSnapshot.Parser.ParseFrom(rows[snapshot].Content).Turns;
        return [.. earlier, .. rows.Skip(snapshot + 1).Select(row => ConversationTurn.Parser.ParseFrom(row.Content))];
    }

    /// <summary>Returns those of these agents that have entries in the journal.</summary>
    public Task<List<string>> FindWithEntriesAsync(IEnumerable<string> agentIds, CancellationToken cancellationToken) => database.ReadAsync(async db =>
    {
        var found = new List<string>();
        foreach (var ids in agentIds.Chunk(BatchSize))
        {
            var stored = await db.ReadListAsync<string>(
                $"SELECT DISTINCT persistence_id FROM journal WHERE persistence_id IN ({ids.Select(id => Prefix + id)})", cancellationToken);
            found.AddRange(stored.Select(id => id[Prefix.Length..]));
        }

        return found;
    });
}
