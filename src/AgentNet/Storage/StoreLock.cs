using AgentNet.Storage.Postgres;
using AgentNet.Storage.Replication;

namespace AgentNet.Storage;

/// <summary>Prevents two networks from using one store: a node can form a network only if no other node uses the store. The lock ends with the process.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class StoreLock(Database database) : IDisposable
{
    // A restart of the database, or of a proxy before it, frees the locks of running nodes. They take them again within a second of its return.
    internal static readonly TimeSpan TimeToRetake = TimeSpan.FromSeconds(5);

    private readonly NodeStore _nodes = new(database);
    private IDisposable? _lock;

    internal bool IsTaken => _lock is not null;

    /// <summary>The connection that holds the lock in PostgreSQL.</summary>
    internal PostgresLock? Session => _lock as PostgresLock;

    public void Take(bool formsNetwork)
    {
        if (TryTake(formsNetwork)) return;

        var store = database.IsPostgres ? $"the schema '{database.Schema.Name}' of the database" : Path.GetDirectoryName(database.Path);
        var setting = database.IsPostgres ? "DatabaseSchema" : "DataFolder";
        var ways = database.IsPostgres ? "AgentNet:Discovery=store, or with " : "";
        throw new AgentNetException(
            "store-in-use",
            $"Another cluster uses {store}. Join it with {ways}--join and the address of one of its nodes, such as http://localhost:8080, "
            + $"or choose another AgentNet:{setting}.");
    }

    /// <summary>On PostgreSQL, forming a network blocks for some seconds if nodes have lost their locks without leaving, since they may return.</summary>
    /// <returns>False if other nodes use the store. They may be forming a network at this moment.</returns>
    public bool TryTake(bool formsNetwork)
    {
        if (formsNetwork && database.IsPostgres && !_nodes.IsAbandoned(TimeToRetake)) return false;

        var taken = database switch
        {
            { Replicas: not null } => (IDisposable?)ReplicaLock.TryTake(database, formsNetwork),
            { IsPostgres: true } => PostgresLock.TryTake(database, formsNetwork),
            _ => TryTakeFile(formsNetwork),
        };
        if (taken is null) return false;

        try
        {
            // A move may have had the lock since this node opened the store.
            database.ThrowIfMoved();
            if (formsNetwork)
            {
                _nodes.Clear();
                database.RaiseFormat(Formats.Oldest);
            }
        }
        catch
        {
            taken.Dispose();
            throw;
        }

        _lock = taken;
        return true;
    }

    /// <summary>Whether any node has the lock now, this one included. Not for a replicated store.</summary>
    internal async Task<bool> IsInUseAsync()
    {
        if (database.IsPostgres) return await _nodes.IsStoreLockedAsync();

        await using var free = TryOpen(database.Path, "lock", alone: true);
        return free is null;
    }

    public void Dispose() => _lock?.Dispose();

    private FileStream? TryTakeFile(bool formsNetwork)
    {
        // Only one node at a time may try this: otherwise two could both find the store free, and then share it.
        using var forming = formsNetwork ? TryOpen(database.Path, "forming", alone: true) : null;
        if (formsNetwork)
        {
            using var store = forming is null ? null : TryOpen(database.Path, "lock", alone: true);
            if (store is null) return null;
        }

        return TryOpen(database.Path, "lock", alone: false);
    }

    internal static FileStream? TryOpen(string store, string name, bool alone)
    {
        try
        {
            var path = $"{store}-{name}";
            return alone
                ? new FileStream(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None)
                : new FileStream(path, FileMode.OpenOrCreate, FileAccess.Read, FileShare.Read);
        }
        catch (IOException)
        {
            return null;
        }
    }
}
