using System.Net.Sockets;
using Npgsql;

namespace AgentNet.Storage.Postgres;

/// <summary>One host of the connection string, with its data sources. Each is built when it is first needed.</summary>
internal sealed class PostgresHost
{
    private static readonly TimeSpan TimeInUse = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan TimeToDrain = TimeSpan.FromSeconds(2);

    private readonly string _connectionString;
    private readonly string _name;
    private readonly PostgresSetup? _setup;
    private readonly Action<PostgresHost, PostgresState, Socket?> _admit;
    private readonly Lazy<NpgsqlDataSource> _unpooled;
    private readonly Lazy<NpgsqlDataSource> _plain;
    private volatile Lazy<NpgsqlDataSource> _pooled;
    private int _poolSize;

    /// <param name="name">With or without a port.</param>
    /// <param name="admit">Throws if a new connection must not be used.</param>
    public PostgresHost(
        string name, NpgsqlConnectionStringBuilder settings, int poolSize, PostgresSetup? setup, Action<PostgresHost, PostgresState, Socket?> admit)
    {
        _connectionString = new NpgsqlConnectionStringBuilder(settings.ConnectionString) { Host = name, TargetSessionAttributes = null }.ConnectionString;
        _name = name.Contains(':') ? name : $"{name}:{settings.Port}";
        _setup = setup;
        _admit = admit;
        _poolSize = poolSize;
        _pooled = CreatePool(poolSize);
        _unpooled = new(() => CreateSource(own => own.Pooling = false));
        _plain = new(() => Build(
            source =>
            {
                source.ConnectionStringBuilder.Pooling = false;
                source.ConnectionStringBuilder.SearchPath = null;
                source.ConnectionStringBuilder.MaxAutoPrepare = 0;
            }));
    }

    public NpgsqlDataSource Pooled => _pooled.Value;

    /// <summary>Its sessions end when their connections are closed.</summary>
    public NpgsqlDataSource Unpooled => _unpooled.Value;

    /// <summary>Its sessions change no setting, which a pooler in transaction mode would pass on to other programs.</summary>
    public NpgsqlDataSource Plain => _plain.Value;

    /// <summary>Creates a source whose sessions have the settings that a node needs. The caller disposes it.</summary>
    public NpgsqlDataSource CreateSource(Action<NpgsqlConnectionStringBuilder> change) => Build(source =>
    {
        change(source.ConnectionStringBuilder);
        source.UseNodeSessions((connection, state) => _admit(this, state, PostgresSocket.Of(connection)));
    });

    /// <summary>Asks the server to which the name leads now, on a new connection.</summary>
    public async Task<PostgresState> ReadStateAsync(CancellationToken cancellationToken)
    {
        await using var connection = await Plain.OpenConnectionAsync(cancellationToken);
        return await PostgresState.ReadAsync(connection, cancellationToken);
    }

    /// <summary>Closes the idle connections now, and the others after their use.</summary>
    public void ClearPool()
    {
        if (_pooled.IsValueCreated) Pooled.Clear();
    }

    /// <summary>Npgsql cannot resize a pool, so a new one takes its place.</summary>
    public void ResizePool(int size)
    {
        if (size == _poolSize) return;

        var before = _pooled;
        _poolSize = size;
        _pooled = CreatePool(size);
        if (before.IsValueCreated) _ = DrainAsync(before.Value);
    }

    /// <summary>Called when other settings replace these. The pool is not disposed, since a query may be about to use it.</summary>
    public void Retire()
    {
        ClearPool();
        if (_plain.IsValueCreated) Plain.Dispose();
    }

    /// <summary>Stops the timers of a retired host's password providers, once no query can be about to use its sources.</summary>
    public async Task DisposeLaterAsync()
    {
        await Task.Delay(TimeInUse);
        foreach (var source in ((Lazy<NpgsqlDataSource>[])[_pooled, _unpooled]).Where(source => source.IsValueCreated)) await source.Value.DisposeAsync();
    }

    public override string ToString() => _name;

    private static async Task DrainAsync(NpgsqlDataSource pool)
    {
        // Queries that wait for a connection of this pool still open new ones.
        for (var waited = TimeSpan.Zero; waited < TimeInUse; waited += TimeToDrain)
        {
            pool.Clear();
            await Task.Delay(TimeToDrain);
        }

        await pool.DisposeAsync();
    }

    // A size that ConfigurePostgres has set stays.
    private Lazy<NpgsqlDataSource> CreatePool(int size) => new(() => CreateSource(own =>
    {
        if (own.MaxPoolSize == Database.DefaultPoolSize) own.MaxPoolSize = Math.Max(size, own.MinPoolSize);
    }));

    private NpgsqlDataSource Build(Action<NpgsqlDataSourceBuilder> change)
    {
        try
        {
            var source = new NpgsqlDataSourceBuilder(_connectionString);
            _setup?.Configure(source);
            change(source);

            // What the store confirms must stay, also if the TransactionScope around the call is rolled back.
            source.ConnectionStringBuilder.Enlist = false;
            return source.Build();
        }
        catch (Exception wrong) when (wrong is ArgumentException or NotSupportedException)
        {
            throw new AgentNetException("invalid-setting", $"ConfigurePostgres does not fit AgentNet:Database: {wrong.Message}", wrong);
        }
    }
}
