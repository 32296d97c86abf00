using AgentNet.Storage.Postgres;
using AgentNet.Storage.Replication;

namespace AgentNet.Storage;

/// <summary>
/// Shows through the store whether the process of a node still exists. The operating system or the database releases its lock when it ends. A process
/// that is frozen or cut off keeps it.
/// </summary>
internal sealed class ProcessLock(Database database, StoreLock storeLock) : IDisposable
{
    private FileStream? _file;

    private string Folder => $"{database.Path}-nodes";

    /// <summary>Takes the lock of this node, which has the <see cref="StoreLock"/> already. A replica needs none, since it answers the others itself.</summary>
    public void Take(UniqueAddress self)
    {
        if (database.IsPostgres) storeLock.Session!.Add(KeyOf(self));
        else if (database.Replicas is null) TakeFile(self);
    }

    public async Task<bool> IsHeldAsync(UniqueAddress node, CancellationToken cancellationToken)
    {
        if (database.Replicas is { } replicas) return await replicas.AnswersAsync(ReplicaSettings.AddressOf(node.Address), cancellationToken);
        if (database.IsPostgres)
        {
            return 0 < await database.ReadAsync(db => db.ReadValueAsync<long>(
                $"SELECT COUNT(*) FROM pg_locks WHERE locktype = 'advisory' AND ((classid::bigint << 32) | objid::bigint) = {KeyOf(node)}",
                cancellationToken));
        }

        await using var free = TryLock(PathOf(node));
        return free is null;
    }

    public void Dispose() => _file?.Dispose();

    private void TakeFile(UniqueAddress self)
    {
        try
        {
            // A process that was killed leaves its file behind.
            foreach (var left in Directory.CreateDirectory(Folder).GetFiles()) TryLock(left.FullName)?.Dispose();
            _file = TryLock(PathOf(self));
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            // The disk may be full. The node can work without the lock, and its open port still shows that it lives.
        }
    }

    private string PathOf(UniqueAddress node) => Path.Combine(Folder, $"{node.Uid}");

    // Far above the numbers that an application may use for its own locks.
    private static long KeyOf(UniqueAddress node) => ((long)PostgresLock.Store << 32) | (uint)node.Uid;

    private static FileStream? TryLock(string path)
    {
        try
        {
            return new FileStream(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None, bufferSize: 0, FileOptions.DeleteOnClose);
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
