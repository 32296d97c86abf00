using AgentNet.Common;
using LinqToDB.Data;
using Npgsql;

namespace AgentNet.Storage.Postgres;

/// <summary>
/// Builds the new indexes of large tables on PostgreSQL, while the network works. In the transaction of a node's start, that would block the writes of
/// all other nodes for minutes.
/// </summary>
internal sealed class IndexBuilder(Database database, ILogger<IndexBuilder> logger) : ILeaderJob
{
    private const int LockNumber = 4;
    private const long LargeTableBytes = 16 << 20;

    private bool _isDone;

    public TimeSpan? Interval => database.IsPostgres ? TimeSpan.FromSeconds(10) : null;

    /// <summary>Whether a starting node leaves this change to the job. Writes may rely on a unique index, so that is built at once.</summary>
    public static bool Takes(DataConnection db, SchemaChange change) =>
        change.IndexedTable is { } table && db.ReadValue<long>($"SELECT COALESCE(pg_relation_size(to_regclass({table})), 0)") > LargeTableBytes;

    /// <summary>Returns the indexes that do not exist, or that no query uses because their build was interrupted.</summary>
    public static List<SchemaChange> FindMissing(DataConnection db)
    {
        var valid = db.ReadList(
            row => row.GetString(0),
            $"""
            SELECT relname::text FROM pg_index JOIN pg_class ON pg_class.oid = indexrelid JOIN pg_namespace ON pg_namespace.oid = relnamespace
            WHERE indisvalid AND nspname = current_schema()
            """);
        return [.. Tables.PlainIndexes.ExceptBy(valid, index => index.Relation)];
    }

    public static string CreateSql(SchemaChange index) => index.ToPostgres().Sql.Replace("CREATE INDEX", "CREATE INDEX CONCURRENTLY");

    public static string[] RebuildSql(SchemaChange index) => [$"DROP INDEX CONCURRENTLY IF EXISTS {index.Relation}", CreateSql(index)];

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        if (_isDone) return;

        var isMissing = database.Read(FindMissing) is [_, ..];
        if (isMissing && !PostgresMigration.IsAllowed(database))
        {
            logger.LogWarning("The store lacks an index, so some queries are slow. {Advice}", PostgresMigration.Advise(database));
        }
        else if (isMissing)
        {
            await using var session = database.CreateUnpooledConnection();
            await session.OpenAsync(cancellationToken);

            // The server goes on with a build whose node has died, and that session keeps the lock until it is done.
            if (await RunAsync(session, $"SELECT pg_try_advisory_lock({database.LockKey(LockNumber)})", cancellationToken) is false) return;

            await RunAsync(session, "SET statement_timeout = 0; SET lock_timeout = 0", cancellationToken);
            foreach (var index in database.Read(FindMissing))
            {
                logger.LogInformation("Building the index {Index}. Some queries of {Table} are slow meanwhile.", index.Relation, index.IndexedTable);
                foreach (var sql in RebuildSql(index)) await RunAsync(session, sql, cancellationToken);
            }
        }

        _isDone = true;
    }

    private static async Task<object?> RunAsync(NpgsqlConnection session, string sql, CancellationToken cancellationToken)
    {
        await using var command = new NpgsqlCommand(sql, session) { CommandTimeout = 0 };
        return await command.ExecuteScalarAsync(cancellationToken);
    }
}
