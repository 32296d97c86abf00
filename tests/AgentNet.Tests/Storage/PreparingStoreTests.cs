using AgentNet.Storage;
using AgentNet.Storage.Postgres;
using Npgsql;

namespace AgentNet.Tests.Storage;

public sealed class PreparingStoreTests : IDisposable
{
    private const string Read = "SELECT value FROM settings WHERE name = ANY($1) AND $2 > 0";
    private const string Count = "SELECT COUNT(*) FROM nodes";

    private readonly StoreFolder _folder = new();
    private readonly StatementPreparer _preparer = new();
    private readonly Database _database;

    public PreparingStoreTests() => _database = _folder.CreateStore();

    public void Dispose() => _folder.Dispose();

    [PostgresFact]
    public async Task A_new_connection_prepares_all_known_statements_with_its_first()
    {
        var read = Statement.Prepare(Read, (object)(string[])["id"], 1L);
        await using var first = await ConnectAsync();
        await RunAsync(first, read);
        await using var second = await ConnectAsync();
        await RunAsync(second, Statement.Prepare(Count));

        (await FindPreparedAsync(second)).ShouldBe([Count, Read], ignoreOrder: true);
        await RunAsync(second, read);
        (await QueryAsync(second, "SELECT (generic_plans + custom_plans)::text FROM pg_prepared_statements")).ShouldBe(["1", "1"]);
    }

    [PostgresFact]
    public async Task A_statement_that_no_longer_fits_fails_no_other()
    {
        _database.Write([$"CREATE TABLE gone(id TEXT)"]);
        await using var first = await ConnectAsync();
        await RunAsync(first, Statement.Prepare("SELECT id FROM gone"));
        _database.Write([$"DROP TABLE gone"]);

        await using var second = await ConnectAsync();
        await RunAsync(second, Statement.Prepare(Count));

        (await FindPreparedAsync(second)).ShouldBe([Count]);
    }

    private static Task<List<string>> FindPreparedAsync(NpgsqlConnection connection) => QueryAsync(connection, "SELECT statement FROM pg_prepared_statements");

    private static async Task<List<string>> QueryAsync(NpgsqlConnection connection, string sql)
    {
        await using var command = new NpgsqlCommand(sql, connection);
        await using var reader = await command.ExecuteReaderAsync();
        List<string> rows = [];
        while (await reader.ReadAsync()) rows.Add(reader.GetString(0));
        return rows;
    }

    private ValueTask<NpgsqlConnection> ConnectAsync() => _database.Connector.Host.Unpooled.OpenConnectionAsync();

    private async Task RunAsync(NpgsqlConnection connection, Statement statement)
    {
        await using var batch = new NpgsqlBatch(connection) { BatchCommands = { statement.ToCommand() } };
        await _preparer.PrepareAsync(batch);
        await batch.ExecuteNonQueryAsync();
    }
}
