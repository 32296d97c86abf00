using AgentNet.Storage.Postgres;
using LinqToDB.Data;
using Microsoft.Extensions.Logging.Abstractions;

namespace AgentNet.Tests.Storage;

public sealed class IndexBuilderStoreTests
{
    [Fact]
    public async Task A_large_table_gets_its_indexes_at_the_start_on_SQLite_and_afterwards_on_PostgreSQL()
    {
        using var folder = new StoreFolder();
        var database = folder.CreateStore();
        await database.WriteAsync(
        [
            $"DROP INDEX scores_ended_at",
            $"DROP INDEX audit_outcome",
            $"""
            WITH RECURSIVE numbers(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM numbers WHERE n < {(database.IsPostgres ? 12_000 : 10)})
            INSERT INTO scores(task_id, name, source, value, capability, version, ended_at) SELECT CAST(n AS TEXT), '', 0, 0, {new string('c', 1500)}, '', n
            FROM numbers
            """,
        ]);

        database.Initialize();
        (Has("audit_outcome"), Has("scores_ended_at")).ShouldBe((true, !database.IsPostgres));
        if (!database.IsPostgres) return;

        // This fails, and leaves an invalid index as an interrupted build does.
        using (var db = database.Open()) Should.Throw<Exception>(() => db.Execute("CREATE UNIQUE INDEX CONCURRENTLY scores_ended_at ON scores(name)"));
        await new IndexBuilder(database, NullLogger<IndexBuilder>.Instance).RunAsync(default);
        Has("scores_ended_at").ShouldBeTrue();

        bool Has(string index) => database.Read(db => db.Execute<long>(database.IsPostgres
            ? $"SELECT COUNT(*) FROM pg_index WHERE indexrelid = to_regclass('{index}') AND indisvalid"
            : $"SELECT COUNT(*) FROM sqlite_master WHERE name = '{index}'")) > 0;
    }
}
