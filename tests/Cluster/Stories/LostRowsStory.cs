using ClusterTests.Clients;
using ClusterTests.Nodes;
using Npgsql;

namespace ClusterTests.Stories;

/// <summary>
/// The database refuses the row of an ended task, and then loses its last transactions, as after a failover to a standby that was behind.
/// The network continues with the data that is left.
/// </summary>
internal static class LostRowsStory
{
    private const int LostTurns = 3;

    public static async Task RunAsync(Stage stage)
    {
        var cluster = stage.Cluster;
        await using var database = new NpgsqlConnection(cluster.Store.Database + ";Pooling=false;Search Path=agentnet");
        await database.OpenAsync();
        var refused = stage.NextId();
        await ExecuteAsync(database, $"ALTER TABLE tasks ADD CONSTRAINT story CHECK (id <> '{refused}')");
        await Client.TrySubmitAsync(cluster.Nodes[0], TestTask.Echo(refused, "refused by the database"));

        // The tasks after it are stored, so that the database can return them.
        var stored = TestTask.Echo(stage.NextId(), "stored");
        await stage.Client.RunAsync(stored);
        await TestCluster.UntilAsync("others are stored beside a row that the database refuses", TimeSpan.FromSeconds(30), async () =>
            await ExecuteAsync(database, $"SELECT COUNT(*) FROM tasks WHERE id = '{stored.Id}'") is 1L);
        await ExecuteAsync(database, "ALTER TABLE tasks DROP CONSTRAINT story");

        // The database will lose these tasks, so they are submitted without a record for the oracle.
        for (var number = 0; number < LostTurns; number++) await Client.TrySubmitAsync(cluster.Nodes[0], TestTask.Echo(stage.NextId(), "lost"));
        await Task.Delay(TimeSpan.FromSeconds(1));
        foreach (var node in cluster.Nodes) node.Kill();
        await ExecuteAsync(database, $"""
            DELETE FROM journal WHERE persistence_id = 'coordinator' AND sequence_number > (SELECT MAX(sequence_number) - {LostTurns} FROM journal WHERE persistence_id = 'coordinator');
            DELETE FROM tasks WHERE number = (SELECT MAX(number) FROM tasks);
            """);
        stage.Tell($"ready {(await cluster.StartAsync()).TotalSeconds:0} s after the last {LostTurns} transactions were lost");
        await stage.Client.RunAsync(TestTask.Echo(stage.NextId(), "accepted again"));
    }

    private static async Task<object?> ExecuteAsync(NpgsqlConnection database, string sql)
    {
        await using var command = new NpgsqlCommand(sql, database);
        return await command.ExecuteScalarAsync();
    }
}
