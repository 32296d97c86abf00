using AgentNet.Common;
using AgentNet.Storage.Postgres;

namespace AgentNet.Storage;

/// <summary>
/// Adds the payloads of all callers that wait for each other with shared statements. Statements for each caller would cost the node and the database
/// several times as much. It handles only the usual case: after any failure, each caller must write on its own.
/// </summary>
internal sealed class PayloadGroupWriter(Database database)
{
    private readonly Batcher<Row[], bool> _writes = new(group => TryWriteAsync(database, group), rows => rows.Sum(row => (long)row.Content.Length));

    /// <returns>False if the group has failed. The rows may be stored nevertheless, if only the answer was lost.</returns>
    public Task<bool> TryAddAsync(Row[] rows, CancellationToken cancellationToken) => _writes.SendAsync(rows, cancellationToken);

    /// <summary>Returns the statements for a row, for a caller that writes on its own.</summary>
    public Statement[] Insert(Row row) => Insert(database, [row]);

    /// <summary>Writes the rows of these callers in one transaction of their own.</summary>
    public static Task WriteAsync(Database database, params List<Row[]> callers)
    {
        var now = database.Clock.GetUtcNow().ToUnixTimeMilliseconds();

        // The owners come first, for the same reason as PayloadStore.NoteWrite. They are sorted, so that two groups cannot wait for each other.
        // Each caller counts as a write, or one whose task is refused would delete the input of another.
        var owners = callers.SelectMany(rows => rows.Where(row => row.Follows is null).Select(row => row.Owner).Distinct())
            .CountBy(owner => owner).OrderBy(owner => owner.Key, StringComparer.Ordinal).ToList();
        List<Statement> statements = owners.Count == 0 ? [] : [database.IsPostgres ? NoteInPostgres(owners, now) : NoteInSqlite(owners, now)];
        var kinds = callers.SelectMany(rows => rows).GroupBy(row => (IsFollowing: row.Follows is not null, row.MustBeNew));
        foreach (var alike in kinds.OrderBy(alike => alike.Key)) statements.AddRange(Insert(database, [.. alike]));
        return database.WriteHereAsync(statements, CancellationToken.None);
    }

    private static Statement[] Insert(Database database, Row[] alike) => database.IsPostgres ? InsertInPostgres(alike) : [InsertInSqlite(alike)];

    private static async Task<bool[]> TryWriteAsync(Database database, List<Row[]> group)
    {
        // Each caller meets a failure again, unless it concerned another one.
        var write = WriteAsync(database, group);
        await write.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return [.. group.Select(_ => write.IsCompletedSuccessfully)];
    }

    private static Statement NoteInSqlite(List<KeyValuePair<string, int>> owners, long now) =>
        $"""
        INSERT INTO payload_owners(owner, written_at, writes) VALUES {new SqlRows(owners.Select(object[] (owner) => [owner.Key, now, owner.Value]))}
        ON CONFLICT (owner) DO UPDATE SET written_at = excluded.written_at, writes = payload_owners.writes + excluded.writes
        """;

    private static Statement NoteInPostgres(List<KeyValuePair<string, int>> owners, long now) => Statement.Prepare(
        """
        INSERT INTO payload_owners(owner, written_at, writes) SELECT unnest($1), $2, unnest($3)
        ON CONFLICT (owner) DO UPDATE SET written_at = excluded.written_at, writes = payload_owners.writes + excluded.writes
        """,
        owners.ConvertAll(owner => owner.Key), now, owners.ConvertAll(owner => owner.Value));

    private static Statement InsertInSqlite(Row[] alike)
    {
        if (alike[0].Follows is null)
        {
            var rows = alike.Select(object[] (row) => [row.Owner, row.Name, row.Content]);
            return $"INSERT {new SqlPart(alike[0].MustBeNew ? "" : "OR IGNORE")} INTO payloads(owner, hash, content) VALUES {rows}";
        }

        return $"""
            INSERT OR IGNORE INTO payloads(owner, hash, content)
            SELECT column1, column2, column3 FROM (VALUES {new SqlRows(alike.Select(object[] (row) => [row.Owner, row.Name, row.Content, row.Follows!]))})
            WHERE EXISTS (SELECT 1 FROM payloads WHERE owner = column1 AND hash = column4)
            """;
    }

    private static Statement[] InsertInPostgres(Row[] alike)
    {
        const string Insert = "INSERT INTO payloads(owner, hash, content) SELECT * FROM unnest($1, $2, $3)";

        // The lock waits for a transaction that deletes the row. The subquery hides the number of rows, or each number would get a plan of its own.
        const string InsertFollowing = """
            INSERT INTO payloads(owner, hash, content)
            SELECT owner, hash, content FROM unnest((SELECT $1), (SELECT $2), (SELECT $3), (SELECT $4)) AS given(owner, hash, content, follows)
            WHERE EXISTS (SELECT FROM payloads WHERE owner = given.owner AND hash = given.follows FOR KEY SHARE) ON CONFLICT DO NOTHING
            """;

        var (owners, names) = (Array.ConvertAll(alike, row => row.Owner), Array.ConvertAll(alike, row => row.Name));
        var contents = Array.ConvertAll(alike, row => row.Content);
        return alike[0] switch
        {
            { Follows: not null } =>
                [PreparedStatements.UseIndexes, Statement.Prepare(InsertFollowing, owners, names, contents, Array.ConvertAll(alike, row => row.Follows))],
            { MustBeNew: true } => [Statement.Prepare(Insert, owners, names, contents)],
            _ => [Statement.Prepare($"{Insert} ON CONFLICT DO NOTHING", owners, names, contents)],
        };
    }

    /// <param name="Content">As it is stored, so encrypted if the network does that.</param>
    /// <param name="MustBeNew">Whether the group fails if the row exists. Otherwise the existing one stays.</param>
    internal readonly record struct Row(string Owner, string Name, byte[] Content, bool MustBeNew)
    {
        /// <summary>Another row of the owner. If that one is missing, this one is left out. It cannot be combined with <see cref="MustBeNew"/>.</summary>
        public string? Follows { get; init; }
    }
}
