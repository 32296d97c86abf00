using System.Data.Common;
using Npgsql;

namespace AgentNet.Storage.Postgres;

/// <summary>Recognizes a connection pooler such as PgBouncer in front of PostgreSQL, and refuses one that would lose the <see cref="PostgresLock"/>.</summary>
internal static class PostgresPooler
{
    /// <summary>
    /// Replaces <see cref="Database.DefaultPoolSize"/> behind a pooler. Three nodes, and a fourth during an update, fit into the 20 connections that
    /// PgBouncer allows by default. Further ones would wait until a node closes one.
    /// </summary>
    public const int DefaultPoolSize = 4;

    private const int Rounds = 5;

    // PgBouncer reports all its errors as violations of the protocol.
    private static readonly string[] ServerDownTexts = ["cannot connect to server", "server login has been failing", "server down", "query_wait_timeout"];
    private static readonly string[] FullTexts = ["no more connections allowed", "max clients reached", "Max client connections reached"];

    /// <summary>Returns whether there is a pooler.</summary>
    /// <exception cref="AgentNetException">The pooler shares sessions between clients, or refuses the options of the connection string.</exception>
    public static bool Detect(PostgresHost host)
    {
        using var first = Open(host);
        var process = GetProcess(first);

        // At the sign-in, a pooler does not know yet which process of the server the client will get, and makes up a number.
        if (process == first.ProcessID) return false;

        // In transaction mode, one client gets several processes or both get the same, in whatever order the pooler reuses them.
        using var second = Open(host);
        process = Pin(first);
        var other = Pin(second);
        NpgsqlConnection[] order = [first, first, second, second];
        var asked = Enumerable.Repeat(order, Rounds).SelectMany(round => round);
        if (other != process && asked.All(connection => GetProcess(connection) == (connection == first ? process : other))) return true;

        using var command = new NpgsqlCommand("SELECT current_setting('port')::int, current_database()::text", first);
        using var server = command.ExecuteReader();
        server.Read();
        throw new AgentNetException(
            "invalid-setting",
            "AgentNet:Database leads to a connection pooler in transaction mode, which would lose the lock that keeps a second cluster out of the store. "
            + Advise(first.Host!, first.Port, server.GetInt32(0), server.GetString(1)));
    }

    /// <summary>Whether a pooler has refused a connection because it has too many.</summary>
    public static bool IsFull(PostgresException failure) => FullTexts.Any(failure.MessageText.Contains);

    /// <summary>Whether a pooler has refused the user name or the password.</summary>
    public static bool IsSignInRefused(PostgresException failure) => failure.MessageText.Contains("authentication failed");

    /// <summary>Whether a pooler answers, but cannot reach its server at the moment.</summary>
    public static bool IsServerDown(DbException failure) => failure is PostgresException refused && ServerDownTexts.Any(refused.MessageText.Contains);

    /// <summary>Returns what to use instead of a pooler in transaction mode.</summary>
    /// <param name="serverPort">The port of PostgreSQL itself.</param>
    /// <param name="database">The name of the database in PostgreSQL. The pooler may have another one.</param>
    internal static string Advise(string host, int port, int serverPort, string database)
    {
        if (IsIn(".neon.tech") && host.Contains("-pooler.")) return $"Use the host {host.Replace("-pooler.", ".")} instead.";
        if (IsIn(".supabase.com", ".supabase.co", ".postgres.database.azure.com", ".psdb.cloud") && port != NpgsqlConnection.DefaultPort)
            return $"Use {host}:{NpgsqlConnection.DefaultPort} instead.";

        return $"Use the direct address of the server, which has the port {serverPort} and the database '{database}', or a pool in session mode.";

        bool IsIn(params string[] domains) => domains.Any(domain => host.EndsWith(domain, StringComparison.OrdinalIgnoreCase));
    }

    private static NpgsqlConnection Open(PostgresHost host)
    {
        var connection = host.Plain.CreateConnection();
        try
        {
            ConnectionRetry.Silent.Execute(connection.Open);
            return connection;
        }
        catch (PostgresException refused) when (refused.MessageText.Contains("unsupported startup parameter", StringComparison.OrdinalIgnoreCase))
        {
            throw new AgentNetException(
                "invalid-setting",
                $"The connection pooler refuses the options of AgentNet:Database or PGOPTIONS: {refused.MessageText}. "
                + "Set them with ALTER ROLE NAME SET instead.",
                refused);
        }
    }

    /// <summary>RDS Proxy shares processes only until a session changes a setting, which all sessions of a node do. This one has no effect.</summary>
    private static int Pin(NpgsqlConnection connection)
    {
        using var command = new NpgsqlCommand("SET agentnet.probe = on", connection);
        command.ExecuteNonQuery();
        return GetProcess(connection);
    }

    private static int GetProcess(NpgsqlConnection connection)
    {
        using var command = new NpgsqlCommand("SELECT pg_backend_pid()", connection);
        return (int)command.ExecuteScalar()!;
    }
}
