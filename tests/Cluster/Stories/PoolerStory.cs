using AgentNet;
using AgentNet.Storage;
using ClusterTests.Nodes;
using LinqToDB.Data;
using Npgsql;
using Support;
using static ClusterTests.Stories.StoreChecks;

namespace ClusterTests.Stories;

/// <summary>All nodes restart behind PgBouncer with its default settings, while a vacuum runs on every table. Transaction mode is refused.</summary>
internal static class PoolerStory
{
    // Several times what the nodes have connections for.
    private const int Clients = 32;
    private const int Tasks = 300;

    // VACUUM, ANALYZE and REINDEX CONCURRENTLY hold this lock.
    private const string LockTables = """
        DO $$ BEGIN
            EXECUTE (
                SELECT 'LOCK TABLE ' || string_agg('agentnet.' || tablename, ', ') || ' IN SHARE UPDATE EXCLUSIVE MODE'
                FROM pg_tables WHERE schemaname = 'agentnet');
        END $$
        """;

    public static async Task RunAsync(Stage stage)
    {
        await RefuseTransactionModeAsync(stage);
        await CreateStoresAsync(stage);

        using var pooler = await PgBouncer.StartAsync(stage.Cluster.Folder, stage.Cluster.Store.Database!);
        var programs = stage.Cluster.Nodes.ToDictionary(node => node, node => node.Program);
        try
        {
            foreach (var node in stage.Cluster.Nodes)
            {
                node.Kill();
                node.Program = [.. node.Program, "--AgentNet:Database", pooler.ConnectionString];
            }

            await WorkDuringVacuumAsync(stage);
            stage.Expect(!MayFormNetwork(stage.Cluster.Store.Database!), "a second network may use the store of nodes behind a pooler");
        }
        finally
        {
            foreach (var (node, program) in programs)
            {
                node.Kill();
                node.Program = program;
            }
        }

        await TestCluster.UntilAsync(
            "the pooler has released the locks of dead nodes", TimeSpan.FromSeconds(30), () => Task.FromResult(MayFormNetwork(pooler.ConnectionString)));
    }

    private static async Task WorkDuringVacuumAsync(Stage stage)
    {
        await using var source = NpgsqlDataSource.Create($"{stage.Cluster.Store.Database};Pooling=false");
        await using var vacuum = source.CreateConnection();
        await vacuum.OpenAsync();
        await using var transaction = await vacuum.BeginTransactionAsync();
        await using var command = new NpgsqlCommand(LockTables, vacuum);
        await command.ExecuteNonQueryAsync();

        await stage.Cluster.StartAsync();
        await ExpectAsync(stage, stage.Cluster.Store.Database!, "SELECT COUNT(*) FROM pg_locks WHERE locktype = 'relation' AND NOT granted", 0);
        var traffic = stage.StartTraffic(submitters: Clients);
        await TestCluster.UntilAsync($"{Tasks} tasks have run", TimeSpan.FromSeconds(60), () => Task.FromResult(traffic.Tasks >= Tasks));
        await traffic.StopAsync();
        stage.Tell($"{traffic.Tasks} tasks");
    }

    private static async Task RefuseTransactionModeAsync(Stage stage)
    {
        var direct = await stage.Postgres!.CreateDatabaseAsync("transaction_mode");
        var advice = $"the port {new NpgsqlConnectionStringBuilder(direct).Port} and the database 'transaction_mode'";
        foreach (var order in new[] { "server_round_robin = 0", "server_round_robin = 1" })
        {
            using var pooler = await PgBouncer.StartAsync(
                stage.Cluster.Folder, direct, "pool_mode = transaction", "ignore_startup_parameters = options", order);

            // With several open sessions, the order matters in which the pooler reuses them.
            await Task.WhenAll(Enumerable.Range(0, 2).Select(_ => AskAsync(pooler.ConnectionString, "SELECT pg_sleep(0.2)")));
            ExpectRefusal(stage, advice, Open(pooler.ConnectionString).Initialize);
            await ExpectAsync(stage, pooler.ConnectionString, "SELECT COUNT(*) FROM pg_settings WHERE source = 'session' AND name LIKE 'idle%'", 0);
        }

        await ExpectAsync(stage, direct, "SELECT COUNT(*) FROM pg_tables WHERE tablename = 'settings'", 0);
    }

    private static async Task CreateStoresAsync(Stage stage)
    {
        var direct = await stage.Postgres!.CreateDatabaseAsync("session_mode");
        using var pooler = await PgBouncer.StartAsync(stage.Cluster.Folder, direct);
        var pooled = pooler.ConnectionString;
        var id = Initialize(pooled);
        stage.Expect(id == Initialize(direct, "agentnet"), "a store that was created through a pooler is not in its schema");
        var staging = Initialize(pooled, "staging");
        stage.Expect(Initialize($"{pooled};Search Path=staging") == staging, "the pooler has lost the Search Path");
        stage.Expect(Initialize($"{pooled};Options=-c search_path=staging") == staging, "the pooler has lost the search path of the options");
        ExpectRefusal(stage, "ALTER ROLE", Open($"{pooled};Options=-c work_mem=8MB").Initialize);

        ExpectIdleLimit(stage, pooled, "3s");
        ExpectIdleLimit(stage, $"{direct};Options=-c idle_in_transaction_session_timeout=9000", "9s");
        var server = $"127.0.0.1:{new NpgsqlConnectionStringBuilder(pooled).Port}";
        ExpectIdleLimit(stage, $"{pooled};Host=127.0.0.1:{Ports.Take()},{server};Target Session Attributes=primary", "3s");

        var copy = Path.Combine(stage.Cluster.Folder, "pooled.backup");
        StoreBackup.Create(Open(pooled), copy);
        StoreBackup.Restore(copy, Open(pooled, "restored"));
        stage.Expect(Initialize(pooled, "restored") == id, "a backup through a pooler has another store");
    }

    /// <summary>Asks twice, since the second query reuses the connection.</summary>
    private static void ExpectIdleLimit(Stage stage, string connectionString, string expected)
    {
        var database = new Database(new AgentNetOptions { Database = connectionString });
        for (var count = 0; count < 2; count++)
        {
            using var db = database.Open();
            var limit = db.Execute<string>("SHOW idle_in_transaction_session_timeout");
            stage.Expect(limit == expected, $"a frozen node could block others for {limit}, not {expected}");
            stage.Expect(db.Execute<string>("SHOW default_toast_compression") == "lz4", "large values are not compressed with LZ4");
        }
    }

    private static bool MayFormNetwork(string database)
    {
        using var intruder = new StoreLock(Open(database));
        return intruder.TryTake(formsNetwork: true);
    }
}
