namespace AgentNet.Storage.Postgres;

/// <summary>Divides the connections that PostgreSQL allows among the nodes of a cluster.</summary>
/// <param name="Limit">The lowest limit of the server, the database and the role.</param>
internal sealed record ConnectionShare(int Limit, int Nodes)
{
    // With fewer, a backup and a cleaning job would leave no connection for tasks.
    private const int MinPoolSize = 4;

    public int PoolSize => Math.Clamp(Fitting, MinPoolSize, Database.DefaultPoolSize);

    /// <summary>The limit that these nodes need with their smallest pools; null if they fit.</summary>
    public int? NeededLimit => Fitting < Smallest ? (int)Math.Ceiling((Nodes + 1) * (Smallest + 1.0) * 10 / 9) : null;

    /// <summary>The size of the pool where the connection string states one.</summary>
    public int? StatedSize { get; init; }

    private int Smallest => StatedSize ?? MinPoolSize;

    // A tenth is left for other clients. An update adds a node, and each node has one more connection for its lock.
    private int Fitting => (Limit * 9 / 10 / (Nodes + 1)) - 1;

    public static async Task<ConnectionShare> ReadAsync(Database database, int nodes) => new(
        await database.ReadAsync(db => db.ReadValueAsync<int>(
            $"""
            SELECT least(
                current_setting('max_connections')::int - current_setting('superuser_reserved_connections')::int,
                (SELECT nullif(datconnlimit, -1) FROM pg_database WHERE datname = current_database()),
                (SELECT nullif(rolconnlimit, -1) FROM pg_roles WHERE rolname = session_user))
            """,
            CancellationToken.None)),
        nodes) { StatedSize = database.StatedPoolSize };
}
