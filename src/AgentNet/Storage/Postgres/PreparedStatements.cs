using System.Data.Common;
using Npgsql;

namespace AgentNet.Storage.Postgres;

/// <summary>Runs statements that PostgreSQL parses and plans only once for each connection, see <see cref="Statement.Prepare"/>.</summary>
internal static class PreparedStatements
{
    /// <summary>
    /// Comes before prepared statements that search a table. A plan that was made while the table was small would read all of it, and be kept for up to
    /// a minute while the table grows.
    /// </summary>
    public static Statement UseIndexes { get; } = Statement.Prepare("SELECT set_config('enable_seqscan', 'off', true)");

    /// <summary>Returns all rows of a prepared query.</summary>
    public static Task<List<T>> ReadPreparedAsync<T>(this Database database, Statement query, Func<DbDataReader, T> read) => database.ReadAsync(async db =>
    {
        database.Counts.AddQuery();
        await using var batch = new NpgsqlBatch((NpgsqlConnection)await db.OpenDbConnectionAsync(CancellationToken.None));
        batch.BatchCommands.Add(UseIndexes.ToCommand());
        batch.BatchCommands.Add(query.ToCommand());
        await database.Connector.Preparer.PrepareAsync(batch);
        await using var reader = await batch.ExecuteReaderAsync();
        await reader.NextResultAsync();
        List<T> rows = [];
        while (await reader.ReadAsync()) rows.Add(read(reader));
        return rows;
    });

    /// <summary>The parameters of a prepared statement have no names, so Npgsql sends its text as it is.</summary>
    public static NpgsqlBatchCommand ToCommand(this Statement statement)
    {
        var command = new NpgsqlBatchCommand(statement.Sql);
        foreach (var (name, value) in statement.Parameters) command.Parameters.AddWithValue(name, value);
        return command;
    }
}
