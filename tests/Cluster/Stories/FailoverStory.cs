using AgentNet;
using AgentNet.Storage;
using ClusterTests.Clients;
using ClusterTests.Nodes;
using LinqToDB.Data;
using Npgsql;

namespace ClusterTests.Stories;

/// <summary>
/// The primary of three PostgreSQL servers is killed under load, and a standby replaces it. The servers have the settings of
/// k8s/components/own-database, and the standby is chosen and promoted as CloudNativePG does it.
/// </summary>
internal static class FailoverStory
{
    private const int LongTasks = 20;

    public static async Task RunAsync(Stage stage)
    {
        var postgres = stage.Postgres!;
        await postgres.AskAsync("ALTER SYSTEM SET wal_keep_size = '512MB'");
        await SetSynchronousAsync(postgres, "'ANY 1 (one, two)'");
        stage.Expect(!await WritesAsync(stage.Cluster.Store), "a write that no standby has was confirmed");
        var standbys = await Task.WhenAll(postgres.StartStandbyAsync("one"), postgres.StartStandbyAsync("two"));

        var traffic = stage.StartTraffic();
        var tasks = Enumerable.Range(0, LongTasks).Select(_ => TestTask.Sleep(stage.NextId(), 5000)).ToList();
        await Task.WhenAll(tasks.Select(stage.Client.SubmitAsync));
        await Task.Delay(TimeSpan.FromSeconds(2));

        postgres.Kill();
        var received = await Task.WhenAll(standbys.Select(GetReceivedAsync));
        var (next, other) = received[0] >= received[1] ? (standbys[0], standbys[1]) : (standbys[1], standbys[0]);
        await postgres.FailOverAsync(next);
        var backAt = DateTime.UtcNow;

        var ended = await Task.WhenAll(tasks.Select(task => stage.Client.WaitAsync(task.Id)));
        stage.Expect(ended.All(task => !task.WasInterrupted), "a task was interrupted, although its node lived on");
        await traffic.StopAsync();
        stage.Time("accepted again after", await stage.AcceptedAgainAfterAsync(backAt), promisedSeconds: 8);

        await SetSynchronousAsync(postgres, "''");
        other.Kill();
    }

    /// <summary>Writes without change, and waits for a second. Then Npgsql cancels the write, and PostgreSQL answers as if it had succeeded.</summary>
    private static async Task<bool> WritesAsync(AgentNetOptions store)
    {
        try
        {
            await using var connection = new Database(new AgentNetOptions { Database = $"{store.Database};Command Timeout=1" }).Open();
            await connection.ExecuteAsync("UPDATE settings SET value = value WHERE name = 'id'");
            return true;
        }
        catch (NpgsqlException)
        {
            return false;
        }
    }

    private static async Task SetSynchronousAsync(PostgresServer postgres, string standbys)
    {
        await postgres.AskAsync($"ALTER SYSTEM SET synchronous_standby_names = {standbys}");
        await postgres.AskAsync("SELECT pg_reload_conf()");
    }

    /// <summary>Returns how much a standby has received. Waits until it no longer receives, so that this is final.</summary>
    private static async Task<long> GetReceivedAsync(PostgresServer standby)
    {
        await TestCluster.UntilAsync("the standby has noticed that the primary is dead", TimeSpan.FromSeconds(10), async () =>
            await standby.AskAsync("SELECT count(*) FROM pg_stat_wal_receiver WHERE status = 'streaming'") is 0L);
        return (long)(await standby.AskAsync("SELECT pg_wal_lsn_diff(pg_last_wal_receive_lsn(), '0/0')::bigint"))!;
    }
}
