using System.Data.Common;
using AgentNet.Sealing;
using AgentNet.Storage.Postgres;
using AgentNet.Storage.Replication;
using AgentNet.Storage.Sqlite;
using LinqToDB;
using LinqToDB.Data;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Logging.Abstractions;

namespace AgentNet.Storage;

/// <summary>
/// The one database of a network: Akka's journal and snapshots, and AgentNet's own <see cref="Tables"/>. SQLite serves one machine. PostgreSQL
/// serves several, and so does a <see cref="ReplicatedStore"/>, which copies all writes to the SQLite file of each node. All code reads the
/// database with <see cref="ReadAsync"/> and changes it with <see cref="WriteAsync"/>.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial class Database : IDisposable
{
    /// <summary>The newest format of stored data that this build reads.</summary>
    public const int NewestFormat = Formats.NewestOfData;

    // By default the provider sleeps for 150 ms whenever another connection is writing.
    internal const string WaitForLock = "PRAGMA busy_timeout = 30000";

    // Without secure_delete, old entries of the journal stay in the file after they are deleted, where forgetting a conversation cannot find them.
    // Without fullfsync, macOS confirms a write that is only in the cache of the disk. Other systems ignore it.
    internal const string PrepareConnection = $"{WaitForLock}; PRAGMA secure_delete = ON; PRAGMA fullfsync = ON";

    private readonly SqliteWriteQueue? _sqlite;
    private readonly DataOptions? _sqliteOptions;

    // A database in memory ends with its last connection.
    private readonly SqliteConnection? _memory;
    private readonly string? _memoryName;
    private readonly string _connectionString;
    private readonly ILogger _log;
    private readonly bool _isReplicated;
    private readonly bool _hasPoolSize;
    private readonly bool _isReadOnly;
    private readonly PostgresConnector? _connector;
    private PostgresAccess? _postgres;
    private object? _findingPostgres;
    private volatile bool _isDisposed;

    public Database(AgentNetOptions options)
        : this(options, NullLogger<Database>.Instance)
    {
    }

    public Database(AgentNetOptions options, ILogger<Database> log)
        : this(options, log, TimeProvider.System)
    {
    }

    public Database(AgentNetOptions options, ILogger<Database> log, TimeProvider clock)
        : this(options, log, clock, setup: null)
    {
    }

    /// <param name="setup">Null outside of a node.</param>
    /// <param name="memory">The name of a database in memory, which takes the place of the file.</param>
    internal Database(
        AgentNetOptions options, ILogger<Database> log, TimeProvider clock, PostgresSetup? setup, string? memory = null, bool isReadOnly = false)
    {
        _isReadOnly = isReadOnly;
        _memoryName = memory;
        Clock = clock;
        (_log, _isReplicated) = (log, options.IsReplicated);
        IsPostgres = options.Database is not null && !_isReplicated;
        Path = System.IO.Path.GetFullPath(System.IO.Path.Combine(options.DataFolder, "agentnet.db"));
        var file = new SqliteConnectionStringBuilder { DataSource = memory ?? Path, DefaultTimeout = 30 };
        if (isReadOnly) file.Mode = SqliteOpenMode.ReadOnly;
        _connectionString = IsPostgres ? ReadPostgres(options.Database!, out _hasPoolSize) : file.ConnectionString;
        WantedSchema = options.DatabaseSchema is "" ? null : options.DatabaseSchema;
        if (WantedSchema is not null) PostgresSchema.CheckName(WantedSchema);
        if (IsPostgres)
        {
            _connector = new PostgresConnector(_connectionString, setup, log);
            return;
        }

        if (memory is not null) _memory = new SqliteConnection(_connectionString);
        _memory?.Open();
        _sqlite = new SqliteWriteQueue(new SqliteWriter(_connectionString));
        _sqliteOptions = new DataOptions().UseConnectionString(ProviderName.SQLiteMS, _connectionString)
            .UseBeforeConnectionOpened(_ => CheckNotDisposed(), YieldAsync)
            .UseAfterConnectionOpened(connection => Execute(connection, PrepareConnection))
            .UseInterceptor(Counts);
    }

    public bool IsPostgres { get; }

    /// <summary>The clock for the times in rows.</summary>
    internal TimeProvider Clock { get; }

    /// <summary>Whether the database is a file that all nodes on this machine can use.</summary>
    public bool IsLocal => !IsPostgres && !_isReplicated;

    /// <summary>The connection string. On PostgreSQL it selects the schema of the store once the database has been used.</summary>
    public string ConnectionString => _postgres?.Schema.ConnectionString ?? _connectionString;

    internal WriteLease Lease { get; } = new();

    internal StoreCounts Counts { get; } = new();

    /// <summary>The connection string as the settings give it.</summary>
    internal string ConfiguredConnectionString => _connectionString;

    /// <summary>The store of several nodes to which this one belongs, if any.</summary>
    internal ReplicatedStore? Replicas { get; private set; }

    /// <summary>The state of a replicated store; null if the store is another one.</summary>
    public ReplicaStatus? Replication => Replicas?.Status;

    /// <summary>The path of the SQLite file.</summary>
    public string Path { get; }

    /// <summary>The connection options of linq2db, for AgentNet and for Akka.Persistence.Sql.</summary>
    public DataOptions Options => _sqliteOptions ?? Postgres.Options;

    /// <summary>The keys of this store, once a node has opened them. Stores encrypt the messages of progress and errors with it.</summary>
    internal PayloadSeal? Seal { get; set; }

    /// <summary>Creates the store of a test network: SQLite without a file.</summary>
    internal static Database CreateInMemory(TimeProvider clock) =>
        new(new AgentNetOptions(), NullLogger<Database>.Instance, clock, setup: null, memory: $"file:/{Guid.NewGuid():n}?vfs=memdb");

    /// <summary>Does the same as <see cref="CreateForReading"/> for this database in memory.</summary>
    internal Database ShareForReading() =>
        new(new AgentNetOptions(), NullLogger<Database>.Instance, Clock, setup: null, _memoryName, isReadOnly: true);

    /// <summary>Creates a view of a store that drops all writes, and reports them as done. Of a replicated store, it reads the local file.</summary>
    internal static Database CreateForReading(AgentNetOptions options, PostgresSetup setup) =>
        new(options, NullLogger<Database>.Instance, TimeProvider.System, setup, isReadOnly: true);

    /// <summary>Returns what to do if the disk with the SQLite file is full or nearly so; null if it is not, or if the database is a server.</summary>
    internal string? FindDiskProblem() => IsPostgres || _memory is not null ? null : new DataDisk(System.IO.Path.GetDirectoryName(Path)!).FindProblem();

    /// <summary>Opens a connection for other uses than those of AgentNet, which calls <see cref="ReadAsync"/> and <see cref="WriteAsync"/>.</summary>
    public DataConnection Open()
    {
        if (_memory is null) return new DataConnection(Options);
        CheckNotDisposed();
        return MemoryConnections.Open(_connectionString);
    }

    /// <summary>Waits until this node can read everything that any node has written before this call.</summary>
    internal Task CatchUpAsync(CancellationToken cancellationToken = default) => Replicas?.CatchUpAsync(cancellationToken) ?? Task.CompletedTask;

    /// <summary>Runs queries, which must not change anything.</summary>
    internal Task<T> ReadAsync<T>(Func<DataConnection, Task<T>> query)
    {
        var serverChanged = ServerChanged;
        return IsPostgres ? PostgresConnector.UnlessChangedAsync(RunAsync(), serverChanged) : RunAsync();

        async Task<T> RunAsync()
        {
            await CatchUpAsync();
            await using var db = Open();
            return await query(db);
        }
    }

    /// <summary>
    /// Runs a query that may find what an earlier try of a request has stored. If the request is answered with that, a failover must not lose it, so a
    /// write follows: see <see cref="PostgresWriter.Confirmation"/>.
    /// </summary>
    /// <param name="isAnswer">Whether the caller relies on the result, and writes nothing itself.</param>
    internal Task<T> ReadConfirmedAsync<T>(Func<DataConnection, Task<T>> query, Func<T, bool> isAnswer, CancellationToken cancellationToken) =>
        ReadAsync(async db =>
        {
            var found = await query(db);
            if (!IsPostgres || _isReadOnly || !isAnswer(found)) return found;

            await db.ExecuteAsync(PostgresWriter.Confirmation, cancellationToken);
            Lease.ThrowIfEnded();
            return found;
        });

    /// <summary>Does the same as <see cref="ReadConfirmedAsync"/> for what an actor has read from its journal.</summary>
    internal Task ConfirmAsync(CancellationToken cancellationToken) =>
        IsPostgres ? ReadConfirmedAsync(_ => Task.FromResult(true), isAnswer => isAnswer, cancellationToken) : Task.CompletedTask;

    /// <summary>Does the same as <see cref="ReadAsync"/>, for methods that are not asynchronous.</summary>
    internal T Read<T>(Func<DataConnection, T> query)
    {
        if (Replicas is not null) Task.Run(() => CatchUpAsync()).GetAwaiter().GetResult();
        using var db = Open();
        return query(db);
    }

    /// <summary>Runs statements in their order, in one transaction. If they change nothing, the rows that are the reason are as safe as new ones.</summary>
    /// <returns>The number of changed rows. It is 0 if a condition was not met, see <see cref="Statement.MustChange"/>.</returns>
    internal Task<int> WriteAsync(IReadOnlyList<Statement> statements, CancellationToken cancellationToken = default)
    {
        if (_isReadOnly) return Task.FromResult(statements.Count);

        Counts.AddWrite(statements.Count);
        if (Replicas is not null) return Replicas.WriteAsync(statements, cancellationToken);
        return _sqlite is null
            ? Postgres.Writer.WriteAsync(statements, cancellationToken)
            : Task.Run(() => _sqlite.WriteAsync(statements, cancellationToken), cancellationToken);
    }

    /// <summary>Does the same as <see cref="WriteAsync"/>, but SQLite may block the caller. For small writes, a change of threads takes as long as the write.</summary>
    internal Task<int> WriteHereAsync(IReadOnlyList<Statement> statements, CancellationToken cancellationToken)
    {
        if (_sqlite is null || Replicas is not null || _isReadOnly) return WriteAsync(statements, cancellationToken);

        Counts.AddWrite(statements.Count);
        return _sqlite.WriteAsync(statements, cancellationToken);
    }

    /// <summary>Does the same as <see cref="WriteAsync"/>, for methods that are not asynchronous.</summary>
    internal int Write(IReadOnlyList<Statement> statements) => Task.Run(() => WriteAsync(statements)).GetAwaiter().GetResult();

    /// <summary>Writes the SQLite file of a local store anew, without its unused space. No row changes, and all writes wait meanwhile.</summary>
    internal async Task RewriteFileAsync(CancellationToken cancellationToken)
    {
        await using var db = Open();
        await db.ExecuteAsync("VACUUM", cancellationToken);
    }

    /// <summary>Stops watching PostgreSQL, or closes the SQLite file. While that is open, Windows can neither delete nor move the data folder.</summary>
    public void Dispose()
    {
        _connector?.Dispose();
        if (_sqlite is null) return;

        _isDisposed = true;
        _sqlite.Dispose();
        _memory?.Dispose();
        using var pooled = new SqliteConnection(_connectionString);
        SqliteConnection.ClearPool(pooled);
    }

    // SQLite blocks its caller until it has written. Without this pause, the journal could never collect the events of several
    // agents, and would write each in its own transaction.
    private async Task YieldAsync(DbConnection connection, CancellationToken cancellationToken)
    {
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        CheckNotDisposed();
    }

    // Work of a node that has stopped would open the file again, or even create it in a folder that is being deleted.
    private void CheckNotDisposed() => ObjectDisposedException.ThrowIf(_isDisposed, this);

    internal static void Execute(DbConnection connection, string sql)
    {
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        command.ExecuteNonQuery();
    }
}
