using AgentNet.Storage.Postgres;
using LinqToDB;
using Npgsql;

namespace AgentNet.Storage;

/// <summary>Finds the server and the schema of a store on PostgreSQL, at its first use.</summary>
public sealed partial class Database
{
    /// <summary>
    /// The maximum number of connections for a node's queries, unless the connection string sets "Maximum Pool Size". The node holds one more
    /// for its lock. Three nodes, and a fourth during an update, leave some of the 100 connections that PostgreSQL allows by default.
    /// </summary>
    internal const int DefaultPoolSize = 20;

    /// <summary>The schema of the store on PostgreSQL. The first use asks the server.</summary>
    internal PostgresSchema Schema => Postgres.Schema;

    /// <summary>The value of <see cref="AgentNetOptions.DatabaseSchema"/>.</summary>
    internal string? WantedSchema { get; }

    /// <summary>
    /// Cancelled when the PostgreSQL server of this moment has restarted or was replaced. The next one may lack the newest writes, so code that keeps
    /// stored data in memory reads it again.
    /// </summary>
    internal CancellationToken ServerChanged => _connector?.ServerChanged ?? CancellationToken.None;

    /// <inheritdoc cref="PostgresConnector.Problem"/>
    internal string? ServerProblem => _connector?.Problem;

    /// <summary>Whether the store is on PostgreSQL, and neither the connection string nor a pooler decides the size of the pool.</summary>
    internal bool HasDefaultPool => IsPostgres && !_hasPoolSize && !Postgres.HasPooler;

    /// <summary>The size of the pool, if the connection string states it and no pooler is in between.</summary>
    internal int? StatedPoolSize => IsPostgres && _hasPoolSize && !Postgres.HasPooler ? new NpgsqlConnectionStringBuilder(_connectionString).MaxPoolSize : null;

    internal PostgresConnector Connector => Postgres.Connector;

    /// <inheritdoc cref="PostgresWriter.Writes"/>
    internal long PostgresWrites => _postgres?.Writer.Writes ?? 0;

    private PostgresAccess Postgres => _postgres ?? LazyInitializer.EnsureInitialized(ref _postgres, ref _findingPostgres, FindPostgres);

    /// <summary>Returns a connection to PostgreSQL whose session ends when it is closed. It is not open yet.</summary>
    internal NpgsqlConnection CreateUnpooledConnection() => Connector.Host.Unpooled.CreateConnection();

    /// <summary>Returns the key of one of this store's advisory locks in PostgreSQL, which all schemas of a database share.</summary>
    internal long LockKey(int number) => Schema.LockKey(number);

    private PostgresAccess FindPostgres()
    {
        var connector = _connector!;
        connector.ChooseHost();
        var hasPooler = PostgresPooler.Detect(connector.Host);
        var schema = PostgresSchema.Find(connector.Host, _connectionString, WantedSchema);
        var settings = new NpgsqlConnectionStringBuilder(schema.ConnectionString);
        if (hasPooler)
        {
            if (!_hasPoolSize) settings.MaxPoolSize = Math.Max(PostgresPooler.DefaultPoolSize, settings.MinPoolSize);
            _log.LogInformation(
                "PostgreSQL is behind a connection pooler or proxy, which must have room for {Connections} connections of this node. "
                + "'Maximum Pool Size' in AgentNet:Database changes that.",
                settings.MaxPoolSize + 1);
        }

        connector.Start(settings);
        var retry = new ConnectionRetry(_log, connector);
        var options = PostgresSessions.CreateOptions(() => connector.Host.Pooled.CreateConnection(), retry)
            .UseInterceptor(new TableLock())
            .UseInterceptor(Counts);
        return new PostgresAccess(connector, schema, options, new PostgresWriter(connector, retry, Lease), hasPooler);
    }

    private void UpdateSchema(CancellationToken cancellationToken, int triesLeft = 3)
    {
        try
        {
            SchemaLocks.Run(this, Update, wait => _log.LogWarning("This node cannot start yet. {Wait}", wait), cancellationToken);
        }
        catch (PostgresException slow) when (slow.SqlState == PostgresSessions.IdleTransactionEnded && triesLeft > 1)
        {
            // A process that starts on a busy machine can look frozen.
            UpdateSchema(cancellationToken, triesLeft - 1);
        }

        void Update()
        {
            using var db = Open();
            _postgres = Postgres with { Schema = Schema.Update(db) };
        }
    }

    private static string ReadPostgres(string connectionString, out bool hasPoolSize)
    {
        try
        {
            var settings = PostgresAddress.Parse(connectionString);
            hasPoolSize = settings.Keys.Contains("Maximum Pool Size");
            if (!hasPoolSize) settings.MaxPoolSize = Math.Max(DefaultPoolSize, settings.MinPoolSize);

            // Without a reply from its standbys, PostgreSQL confirms a write that is cancelled, although only the primary has it. So a write that takes
            // too long must fail, whatever the reply to its cancellation.
            settings.CancellationTimeout = -1;

            // Finds connections to a machine that has failed. Otherwise each would fail only when it is used.
            if (settings.TcpKeepAliveTime == 0) (settings.TcpKeepAliveTime, settings.TcpKeepAliveInterval) = (5, 2);
            PostgresKerberos.DisableIfMissing(settings);
            if (settings.Host is null) throw new ArgumentException("It names no Host.");
            if (settings is { Pooling: true, MaxPoolSize: 0 }) throw new ArgumentException("Its Maximum Pool Size must be at least 1.");

            // Throws if settings contradict each other.
            using var connection = new NpgsqlConnection(settings.ConnectionString);
            return settings.ConnectionString;
        }
        catch (Exception wrong) when (wrong is ArgumentException or NotSupportedException)
        {
            // Npgsql quotes what it cannot read. After a wrong scheme or separator, that text has the password, as the inner exceptions may.
            var reason = wrong is ArgumentException { ParamName: { } name } && name.Any(sign => sign is ':' or '@' or '/')
                ? "Write it as postgresql://USER:PASSWORD@HOST/DATABASE, or as Host=HOST;Username=USER;Password=PASSWORD."
                : wrong.Message;
            throw new AgentNetException("invalid-setting", $"AgentNet:Database is not a connection string of PostgreSQL: {reason}");
        }
    }

    private sealed record PostgresAccess(PostgresConnector Connector, PostgresSchema Schema, DataOptions Options, PostgresWriter Writer, bool HasPooler);
}
