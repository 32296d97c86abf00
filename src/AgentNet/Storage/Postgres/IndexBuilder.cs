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

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        if (_isDone) return;

        if (await FindMissingAsync(cancellationToken) is [_, ..])
        {
            await using var session = database.CreateUnpooledConnection();
            await session.OpenAsync(cancellationToken);

            // The server goes on with a build whose node has died, and that session keeps the lock until it is done.
            if (await RunAsync(session, $"SELECT pg_try_advisory_lock({database.LockKey(LockNumber)})", cancellationToken) is false) return;

            await RunAsync(session, "SET statement_timeout = 0; SET lock_timeout = 0", cancellationToken);
            foreach (var index in await FindMissingAsync(cancellationToken))
            {
                logger.LogInformation("Building the index {Index}. Some queries of {Table} are slow meanwhile.", index.Relation, index.IndexedTable);

                // A build that was interrupted leaves an index that no query uses.
                await RunAsync(session, $"DROP INDEX CONCURRENTLY IF EXISTS {index.Relation}", cancellationToken);
                await RunAsync(session, index.ToPostgres().Sql.Replace("CREATE INDEX", "CREATE INDEX CONCURRENTLY"), cancellationToken);
            }
        }

        _isDone = true;
    }

    private async Task<List<SchemaChange>> FindMissingAsync(CancellationToken cancellationToken)
    {
        var valid = await database.ReadAsync(db => db.ReadListAsync<string>(
            $"""
            SELECT relname::text FROM pg_index JOIN pg_class ON pg_class.oid = indexrelid JOIN pg_namespace ON pg_namespace.oid = relnamespace
            WHERE indisvalid AND nspname = current_schema()
            """,
            cancellationToken));
        return [.. Tables.PlainIndexes.ExceptBy(valid, index => index.Relation)];
    }

    private static async Task<object?> RunAsync(NpgsqlConnection session, string sql, CancellationToken cancellationToken)
    {
        await using var command = new NpgsqlCommand(sql, session) { CommandTimeout = 0 };
        return await command.ExecuteScalarAsync(cancellationToken);
    }
}
