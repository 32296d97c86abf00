using System.Diagnostics;
using ClusterTests.Nodes;
using Npgsql;
using Support;

namespace ClusterTests.Stories;

/// <summary>
/// An administrator migrates the store of the last release under load, while `pg_dump` reads it and all tables are published. The nodes are then
/// updated with a role that may not change tables. No query waits long for a lock.
/// </summary>
internal static class ManagedUpgradeStory
{
    private const string Role = "runtime";

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    public static async Task RunAsync(Stage stage)
    {
        var (postgres, owner) = (stage.Postgres!, new NpgsqlConnectionStringBuilder(stage.Cluster.Store.Database));
        var restricted = new NpgsqlConnectionStringBuilder(owner.ConnectionString) { Username = Role }.ConnectionString;
        var traffic = stage.StartTraffic();
        await TestCluster.UntilAsync("the store has more than a pipe holds", Limit, () => Task.FromResult(traffic.Tasks > 100));
        await postgres.AskAsync($"CREATE ROLE {Role} LOGIN", owner.Database!);

        // It keeps its locks until its output is read.
        string[] arguments = ["-h", owner.Host!, "-p", $"{owner.Port}", "-U", owner.Username!, owner.Database!];
        using var dump = Process.Start(new ProcessStartInfo("pg_dump", arguments) { RedirectStandardOutput = true })!;
        await dump.StandardOutput.ReadLineAsync();
        using var end = new CancellationTokenSource();
        var longestWait = WatchLocksAsync(postgres, end.Token);
        var migration = RunToolAsync(owner.ConnectionString, "migrate", "--grant", Role);
        await TestCluster.UntilAsync("the migration has given way to the dump", Limit, async () => 0 < (long)(await postgres.AskAsync(
            "SELECT count(*) FROM pg_stat_activity WHERE query LIKE '%virtualtransaction%' AND pid <> pg_backend_pid()"))!);
        await Task.Delay(TimeSpan.FromSeconds(5));
        stage.Expect(!migration.IsCompleted, "the migration has not waited for the dump");

        await dump.StandardOutput.ReadToEndAsync();
        var migrated = await migration;
        stage.Expect(migrated.ExitCode == 0 && migrated.Errors.Contains("'pg_dump'"), $"the migration has said: {migrated}");
        await postgres.AskAsync("CREATE PUBLICATION changes FOR ALL TABLES", owner.Database!);
        foreach (var node in stage.Cluster.Nodes)
        {
            node.Program = ["--AgentNet:Database", restricted];
            await UpgradeStory.ReplaceAsync(stage, node, NodeProcess.ThisBuild);
        }

        await traffic.StopAsync();
        await end.CancelAsync();
        stage.Tell($"{traffic.Tasks} tasks");
        stage.Time("longest wait for a table", await longestWait, promisedSeconds: 2);
    }

    private static Task<ProcessResult> RunToolAsync(string database, params string[] arguments) =>
        ProcessResult.RunAsync(new ProcessStartInfo("dotnet", [Programs.Tool, .. arguments]) { Environment = { ["AgentNet__Database"] = database } });

    private static async Task<TimeSpan> WatchLocksAsync(PostgresServer postgres, CancellationToken end)
    {
        var longest = TimeSpan.Zero;
        for (; !end.IsCancellationRequested; await Task.Delay(200, CancellationToken.None))
        {
            if (await postgres.AskAsync("SELECT max(now() - waitstart) FROM pg_locks WHERE locktype = 'relation'") is TimeSpan wait && wait > longest)
                longest = wait;
        }

        return longest;
    }
}
