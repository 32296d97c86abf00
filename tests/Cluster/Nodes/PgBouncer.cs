using System.Diagnostics;
using Npgsql;
using Support;

namespace ClusterTests.Nodes;

/// <summary>The connection pooler that most hosting companies put in front of PostgreSQL.</summary>
internal sealed class PgBouncer(Process process, string connectionString) : IDisposable
{
    private const string Program = "/usr/sbin/pgbouncer";

    public string ConnectionString => connectionString;

    /// <param name="database">The connection string of the database behind it.</param>
    /// <param name="settings">Those that differ from the defaults, such as "pool_mode = transaction".</param>
    public static async Task<PgBouncer> StartAsync(string folder, string database, params string[] settings)
    {
        if (!File.Exists(Program)) throw new StoryLeftOutException("PgBouncer is not installed");

        var server = new NpgsqlConnectionStringBuilder(database);
        var port = Ports.Take();
        var files = Path.Combine(folder, $"pgbouncer-{port}");
        await File.WriteAllTextAsync($"{files}.users", $"\"{server.Username}\" \"\"\n");
        await File.WriteAllLinesAsync($"{files}.ini",
        [
            "[databases]", $"* = host={server.Host} port={server.Port}",
            "[pgbouncer]", "listen_addr = 127.0.0.1", $"listen_port = {port}", "unix_socket_dir =", "auth_type = trust", $"auth_file = {files}.users",
            .. settings,
        ]);

        // It refuses to run as root.
        var process = Programs.Start($"{files}.log", [Program, .. Environment.IsPrivilegedProcess ? ["-u", "nobody"] : Array.Empty<string>(), $"{files}.ini"]);
        var pooler = new PgBouncer(process, new NpgsqlConnectionStringBuilder(database) { Port = port }.ConnectionString);
        await TestCluster.UntilAsync("PgBouncer listens", TimeSpan.FromSeconds(30), async () =>
            File.Exists($"{files}.log") && (await File.ReadAllTextAsync($"{files}.log")).Contains("process up"));
        return pooler;
    }

    public void Dispose()
    {
        process.Kill();
        process.Dispose();
    }
}
