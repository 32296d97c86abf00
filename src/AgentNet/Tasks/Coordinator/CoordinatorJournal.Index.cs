using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using AgentNet.Messages;
using AgentNet.Tasks;
using LinqToDB.Mapping;

namespace AgentNet.Storage;

/// <summary>
/// Keeps the table "journal_index", by which forgetting finds the few turns that it must change. It covers all turns up to its last one. The coordinator
/// adds to it now and then, and not in the transaction of each turn.
/// </summary>
public sealed partial class CoordinatorJournal
{
    private const int PartsAtOnce = 100;

    /// <summary>Adds the parts that the coordinator has collected, after those that it has not seen: of earlier coordinators, or from failed calls.</summary>
    /// <param name="firstTurn">The first turn that the coordinator has collected, in these parts or for a later call.</param>
    internal async Task IndexAsync(long firstTurn, IReadOnlyList<JournalPart> collected, CancellationToken cancellationToken)
    {
        var indexed = await database.ReadAsync(db => db.ReadValueAsync<long?>(
            $"SELECT MAX(last_turn) FROM journal_index WHERE is_snapshot = 0", cancellationToken));
        List<JournalPart> parts = [];
        await foreach (var rows in ReadPagesAsync(indexed ?? 0, firstTurn - 1, cancellationToken))
        {
            foreach (var (number, content) in rows)
            {
                if (parts is not [.., { IsFull: false }]) parts.Add(new JournalPart(number));
                parts[^1].Add(Turn.Read(content));
            }

            if (parts.Count < PartsAtOnce) continue;

            await InsertAsync(parts, cancellationToken);
            parts = [];
        }

        await InsertAsync([.. parts, .. collected], cancellationToken);
    }

    /// <summary>Returns the snapshots and all parts of the journal. Those that are not in the index yet may mention anything.</summary>
    internal Task<List<IndexRow>> ReadIndexAsync(CancellationToken cancellationToken) => database.ReadAsync(async db =>
    {
        var all = await db.ReadListAsync<IndexRow>($"SELECT is_snapshot, first_turn, last_turn, hashes FROM journal_index", cancellationToken);
        var snapshots = await db.ReadListAsync<long>($"SELECT sequence_number FROM snapshot WHERE persistence_id = {PersistenceId}", cancellationToken);
        var parts = all.FindAll(row => !row.IsSnapshot);
        parts.Add(new IndexRow { FirstTurn = parts.Select(part => part.LastTurn).DefaultIfEmpty().Max() + 1, LastTurn = long.MaxValue });
        parts.AddRange(snapshots.Select(turn =>
            all.Find(row => row.IsSnapshot && row.LastTurn == turn) ?? new IndexRow { IsSnapshot = true, FirstTurn = turn, LastTurn = turn }));
        return parts;
    });

    /// <summary>Reads the turns of a part in pages, or its snapshot, as they are stored.</summary>
    internal async IAsyncEnumerable<List<(long Turn, byte[] Content)>> ReadPartAsync(IndexRow part, [EnumeratorCancellation] CancellationToken stop)
    {
        if (!part.IsSnapshot)
        {
            await foreach (var page in ReadPagesAsync(part.FirstTurn - 1, part.LastTurn, stop)) yield return page;
            yield break;
        }

        var content = await database.ReadAsync(db => db.ReadValueAsync<byte[]?>(
            $"SELECT snapshot FROM snapshot WHERE persistence_id = {PersistenceId} AND sequence_number = {part.LastTurn}", stop));
        if (content is not null) yield return [(part.LastTurn, content)];
    }

    private Task InsertAsync(List<JournalPart> parts, CancellationToken cancellationToken) => parts.Count == 0 ? Task.CompletedTask : database.WriteAsync(
        [$"INSERT INTO journal_index(is_snapshot, last_turn, first_turn, events, bytes, hashes) VALUES {parts.Select(part => part.ToRow())}"],
        cancellationToken);

    internal async IAsyncEnumerable<List<(long Turn, byte[] Content)>> ReadPagesAsync(long after, long last, [EnumeratorCancellation] CancellationToken stop)
    {
        await foreach (var (first, end, count) in DivideAsync(after, last, stop))
        {
            var rows = await ReadRowsAsync<JournalRow>(new SqlPart("sequence_number, message"), first - 1, count, stop);
            yield return [.. rows.Where(row => row.SequenceNumber <= end).Select(row => (row.SequenceNumber, row.Message))];
        }
    }

    internal sealed class IndexRow
    {
        [Column("is_snapshot")] public bool IsSnapshot { get; init; }
        [Column("first_turn")] public long FirstTurn { get; init; }
        [Column("last_turn")] public long LastTurn { get; init; }
        [Column("hashes")] public byte[]? Hashes { get; init; }

        public bool MayMention(HashSet<int> hashes)
        {
            foreach (var hash in MemoryMarshal.Cast<byte, int>(Hashes))
                if (hashes.Contains(hash)) return true;
            return Hashes is null;
        }
    }
}
