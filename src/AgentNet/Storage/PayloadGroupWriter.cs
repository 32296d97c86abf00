namespace AgentNet.Storage;

/// <summary>
/// Adds the payloads of all callers that wait for each other with shared statements. Statements for each caller would cost the node and the database
/// several times as much. It handles only the usual case: after any failure, each caller must write on its own.
/// </summary>
internal sealed class PayloadGroupWriter(Database database)
{
    // The owners come first, for the same reason as PayloadStore.NoteWrite. They are sorted, so that two groups cannot wait for each other.
    private const string PostgresSql = """
        WITH owners AS (
            INSERT INTO payload_owners(owner, written_at, writes) SELECT DISTINCT owner, @p0, 1 FROM unnest(@p1) AS owner ORDER BY owner
            ON CONFLICT (owner) DO UPDATE SET written_at = excluded.written_at, writes = payload_owners.writes + 1 RETURNING 1),
        added AS (SELECT * FROM unnest(@p1, @p2, @p3, @p4) AS given(owner, hash, content, must_be_new) WHERE (SELECT COUNT(*) FROM owners) > 0),
        repeatable AS (INSERT INTO payloads(owner, hash, content) SELECT owner, hash, content FROM added WHERE NOT must_be_new ON CONFLICT DO NOTHING)
        INSERT INTO payloads(owner, hash, content) SELECT owner, hash, content FROM added WHERE must_be_new
        """;

    private readonly Batcher<Row[], bool> _writes = new(group => TryWriteAsync(database, group), rows => rows.Sum(row => (long)row.Content.Length));

    /// <returns>False if the group has failed. The rows may be stored nevertheless, if only the answer was lost.</returns>
    public Task<bool> TryAddAsync(Row[] rows, CancellationToken cancellationToken) => _writes.SendAsync(rows, cancellationToken);

    private static async Task<bool[]> TryWriteAsync(Database database, List<Row[]> group)
    {
        Row[] rows = [.. group.SelectMany(some => some)];
        var now = database.Clock.GetUtcNow().ToUnixTimeMilliseconds();

        // Each caller meets a failure again, unless it concerned another one.
        Task write = database.WriteAsync(database.IsPostgres ? [ToPostgres(rows, now)] : [.. ToSqlite(rows, now)]);
        await write.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return [.. group.Select(_ => write.IsCompletedSuccessfully)];
    }

    private static IEnumerable<Statement> ToSqlite(Row[] rows, long now)
    {
        var owners = new SqlRows(rows.DistinctBy(row => row.Owner).Select(object[] (row) => [row.Owner, now, 1]));
        yield return $"""
            INSERT INTO payload_owners(owner, written_at, writes) VALUES {owners}
            ON CONFLICT (owner) DO UPDATE SET written_at = excluded.written_at, writes = payload_owners.writes + 1
            """;
        foreach (var alike in rows.GroupBy(row => row.MustBeNew, object[] (row) => [row.Owner, row.Name, row.Content]))
            yield return $"INSERT {new SqlPart(alike.Key ? "" : "OR IGNORE")} INTO payloads(owner, hash, content) VALUES {alike}";
    }

    private static Statement ToPostgres(Row[] rows, long now)
    {
        object[] columns =
        [
            Array.ConvertAll(rows, row => row.Owner), Array.ConvertAll(rows, row => row.Name),
            Array.ConvertAll(rows, row => row.Content), Array.ConvertAll(rows, row => row.MustBeNew),
        ];
        return Statement.Create(PostgresSql, [now, .. columns], rows: [], isCondition: false);
    }

    /// <param name="Content">As it is stored, so encrypted if the network does that.</param>
    /// <param name="MustBeNew">Whether the group fails if the row exists. Otherwise the existing one stays.</param>
    internal readonly record struct Row(string Owner, string Name, byte[] Content, bool MustBeNew);
}
