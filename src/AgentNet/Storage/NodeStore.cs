using System.Diagnostics;
using AgentNet.Storage.Postgres;
using LinqToDB;
using LinqToDB.Async;

namespace AgentNet.Storage;

/// <summary>The nodes that belong to the network. All nodes share the store, so it can decide which side of a partition continues.</summary>
internal sealed class NodeStore(Database database)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    // The keys of the advisory locks that are held in this database of PostgreSQL.
    private static readonly SqlPart Locks = new("""
        SELECT (classid::bigint << 32) | objid::bigint FROM pg_locks JOIN pg_database ON pg_database.oid = database
        WHERE locktype = 'advisory' AND datname = current_database()
        """);

    public static IReadOnlyList<string> TableNames { get; } = ["nodes", "node_certificates"];

    public static string AddressOf(string node) => node[..node.LastIndexOf('#')];

    /// <summary>Adds a node that has joined, unless it was removed before it could do so.</summary>
    public Task AddAsync(string node, CancellationToken cancellationToken = default)
    {
        // Earlier processes at the same address have ended.
        var address = AddressOf(node) + "#";
        return database.WriteAsync(
        [
            $"DELETE FROM nodes WHERE substr(id, 1, length({address})) = {address} AND id <> {node}",
            $"INSERT INTO nodes(id, is_removed) VALUES ({node}, 0) ON CONFLICT DO NOTHING",
        ], cancellationToken);
    }

    /// <summary>Removes the nodes that this node's side of a partition cannot reach.</summary>
    /// <returns>False if the other side was faster and has removed this node.</returns>
    public async Task<bool> TryRemoveAsync(string node, IEnumerable<string> lost, CancellationToken cancellationToken = default)
    {
        // SQLite has one writer at a time anyway.
        Statement[] wait = database.IsPostgres ? [$"LOCK TABLE nodes IN SHARE ROW EXCLUSIVE MODE"] : [];
        var remove = lost.Select(other => (Statement)$"INSERT INTO nodes(id, is_removed) VALUES ({other}, 1) ON CONFLICT (id) DO UPDATE SET is_removed = 1");
        return await database.WriteAsync([.. wait, RequireMember(node), .. remove], cancellationToken) > 0;
    }

    /// <summary>Whether a node that was added still belongs to the network.</summary>
    public Task<bool> IsMemberAsync(string node, CancellationToken cancellationToken = default) => database.ReadAsync(async db =>

        // Each node asks this every second. As an expression, the query would take several times as long.
        await db.ReadValueAsync<long>($"SELECT COUNT(*) FROM nodes WHERE id = {node} AND is_removed = 0", cancellationToken) > 0);

    /// <summary>Returns the last known addresses of the nodes, as HOST:PORT.</summary>
    public async Task<IReadOnlyList<string>> FindAddressesAsync(CancellationToken cancellationToken = default)
    {
        var nodes = await database.ReadAsync(db => db.GetTable<NodeRow>().Where(row => row.IsRemoved == 0).Select(row => row.Id).ToListAsync(cancellationToken));
        return nodes.ConvertAll(AddressOf);
    }

    /// <summary>Returns the members that hold their <see cref="ProcessLock"/> in PostgreSQL.</summary>
    public Task<List<string>> FindRunningAsync(CancellationToken cancellationToken = default) => database.ReadAsync(db => db.ReadListAsync<string>(
        $"""
        SELECT id FROM nodes
        WHERE is_removed = 0 AND (({(long)PostgresLock.Store}::bigint << 32) | (split_part(id, '#', 2)::bigint & 4294967295)) IN ({Locks}) ORDER BY id
        """,
        cancellationToken));

    /// <summary>Whether a node holds the <see cref="StoreLock"/> in PostgreSQL.</summary>
    public Task<bool> IsStoreLockedAsync() =>
        database.ReadAsync(db => db.ReadValueAsync<bool>($"SELECT {database.LockKey(PostgresLock.Store)} IN ({Locks})", CancellationToken.None));

    /// <summary>Whether no node holds the <see cref="StoreLock"/> in PostgreSQL. If the store still has members, it must stay free for a time.</summary>
    public bool IsAbandoned(TimeSpan time) => database.Read(db =>
    {
        // All queries use one session, so a restart of the database during the wait is an error.
        var key = database.LockKey(PostgresLock.Store);
        for (var clock = Stopwatch.StartNew(); ; Thread.Sleep(PollInterval))
        {
            var isOver = clock.Elapsed >= time;
            if (db.ReadValue<bool>($"SELECT {key} IN ({Locks})")) return false;
            if (isOver || db.ReadValue<long>($"SELECT COUNT(*) FROM nodes WHERE is_removed = 0") == 0) return true;
        }
    });

    /// <summary>Whether nodes that have found each other through the store are using it now. Only for PostgreSQL.</summary>
    public bool HasDiscoveredNodes() => database.Read(db => db.ReadValue<bool>($"""
        SELECT {database.LockKey(PostgresLock.Store)} IN ({Locks}) AND EXISTS (SELECT FROM nodes JOIN node_certificates ON node = id WHERE is_removed = 0)
        """));

    public Task SetSidecarAsync(string node, bool hasSidecar, CancellationToken cancellationToken = default) =>
        database.WriteAsync([$"UPDATE nodes SET has_sidecar = {(hasSidecar ? 1 : 0)} WHERE id = {node}"], cancellationToken);

    public Task<bool> HasSidecarAsync(string node, CancellationToken cancellationToken = default) => database.ReadAsync(async db =>
        await db.ReadValueAsync<long>($"SELECT COUNT(*) FROM nodes WHERE id = {node} AND has_sidecar = 1", cancellationToken) > 0);

    public Task SaveCertificateAsync(NodeCertificateRow row, CancellationToken cancellationToken = default) => database.WriteAsync(
    [
        $"""
        INSERT INTO node_certificates(node, hash, proofs) VALUES ({row.Node}, {row.Hash}, {row.Proofs})
        ON CONFLICT (node) DO UPDATE SET hash = excluded.hash, proofs = excluded.proofs
        """,
    ], cancellationToken);

    public Task<List<NodeCertificateRow>> FindCertificatesAsync(CancellationToken cancellationToken = default) =>
        database.ReadAsync(db => db.ReadListAsync<NodeCertificateRow>($"SELECT node, hash, proofs FROM node_certificates", cancellationToken));

    /// <summary>Returns all nodes that have a row, also those that were removed or have not joined yet.</summary>
    public Task<List<string>> FindAllAsync(CancellationToken cancellationToken = default) =>
        database.ReadAsync(db => db.ReadListAsync<string>($"SELECT id FROM nodes UNION SELECT node FROM node_certificates", cancellationToken));

    /// <summary>Deletes the rows of a node that has left.</summary>
    public Task DeleteAsync(string node) => database.WriteAsync(Delete([node]));

    /// <summary>Deletes the rows of nodes that have ended, unless this node was removed and so knows an outdated network.</summary>
    public Task DeleteOthersAsync(string node, IReadOnlyList<string> others, CancellationToken cancellationToken = default) =>
        database.WriteAsync([RequireMember(node), .. Delete(others)], cancellationToken);

    /// <summary>Removes all nodes. Called by a node that forms a new network. The certificates of nodes that are about to join it stay.</summary>
    public void Clear() => database.Write([$"DELETE FROM node_certificates WHERE node IN (SELECT id FROM nodes)", $"DELETE FROM nodes"]);

    private static Statement RequireMember(string node) => Statement.MustChange($"UPDATE nodes SET is_removed = 0 WHERE id = {node} AND is_removed = 0");

    private static Statement[] Delete(IReadOnlyList<string> nodes) =>
        [$"DELETE FROM node_certificates WHERE node IN ({nodes})", $"DELETE FROM nodes WHERE id IN ({nodes})"];
}
