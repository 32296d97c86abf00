using LinqToDB;
using LinqToDB.DataProvider.PostgreSQL;
using Npgsql;

namespace AgentNet.Storage.Postgres;

/// <summary>
/// Gives sessions of PostgreSQL the settings that a node needs. A query sets them, since poolers refuse or drop settings that are sent with
/// the sign-in.
/// </summary>
internal static class PostgresSessions
{
    /// <summary>The error code of a transaction that the server has ended since its client was silent.</summary>
    public const string IdleTransactionEnded = "25P03";

    // A process that freezes during a write must not block its successor, and a machine that has lost power must not keep its locks for hours.
    // Keep-alives do not notice that while an answer is unacknowledged, which tcp_user_timeout does.
    // The Options of the connection string have the source 'client', and win. With LZ4, a result of 2 KB is stored in two thirds of the time.
    private const string Configure = """
        SELECT set_config(name, value, false)
        FROM (VALUES
            ('idle_in_transaction_session_timeout', '3000'), ('tcp_keepalives_idle', '5'), ('tcp_keepalives_interval', '2'), ('tcp_keepalives_count', '3'),
            ('tcp_user_timeout', '11000')
        ) AS ours(name, value) JOIN pg_settings USING (name) WHERE source <> 'client'
        UNION ALL SELECT set_config(name, 'lz4', false) FROM pg_settings
            WHERE name = 'default_toast_compression' AND source = 'default' AND 'lz4' = ANY(enumvals)
        UNION ALL SELECT set_config('search_path', $1, false) WHERE $1 <> ''
        """;

    /// <param name="admit">Gets each new connection, and throws if it must not be used.</param>
    public static void UseNodeSessions(this NpgsqlDataSourceBuilder source, Action<NpgsqlConnection, PostgresState> admit)
    {
        var path = source.ConnectionStringBuilder.SearchPath ?? "";
        source.ConnectionStringBuilder.SearchPath = null;

        // A reset would undo the settings. Our queries leave nothing else in a session.
        source.ConnectionStringBuilder.NoResetOnClose = true;
        source.UsePhysicalConnectionInitializer(
            connection =>
            {
                using var command = CreateCommand(connection, path);
                command.ExecuteNonQuery();
                admit(connection, PostgresState.Read(connection));
            },
            async connection =>
            {
                await using var command = CreateCommand(connection, path);
                await command.ExecuteNonQueryAsync();
                admit(connection, await PostgresState.ReadAsync(connection, CancellationToken.None));
            });
    }

    // Akka.Persistence.Sql needs the name of the provider too.
    public static DataOptions CreateOptions(Func<NpgsqlConnection> createConnection, ConnectionRetry retry) => new DataOptions()
        .UseDataProvider(PostgreSQLTools.GetDataProvider(PostgreSQLVersion.v15))
        .UseProvider(ProviderName.PostgreSQL15)
        .UseConnectionFactory(_ => createConnection())
        .UseRetryPolicy(retry);

    private static NpgsqlCommand CreateCommand(NpgsqlConnection connection, string path) =>
        new(Configure, connection) { Parameters = { new NpgsqlParameter { Value = path } } };
}
