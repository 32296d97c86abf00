namespace AgentNet.Storage.Replication;

/// <summary>The <see cref="StoreLock"/> in a replicated store: each replica tells the others whether its node belongs to a network.</summary>
internal sealed class ReplicaLock : IDisposable
{
    public const string Setting = "formed";

    private readonly ReplicatedStore _replicas;

    private ReplicaLock(ReplicatedStore replicas)
    {
        _replicas = replicas;
        _replicas.IsInNetwork = true;
    }

    /// <param name="database">The database, which is replicated.</param>
    /// <param name="formsNetwork">Whether to take the lock only if no other node holds it.</param>
    public static ReplicaLock? TryTake(Database database, bool formsNetwork)
    {
        var replicas = database.Replicas!;
        if (!formsNetwork) return new(replicas);

        // Of several nodes that find the store free at the same moment, only one can change the setting. The others then see that it holds the lock.
        database.Write([$"INSERT INTO settings(name, value) VALUES ({Setting}, '') ON CONFLICT DO NOTHING"]);
        var last = database.Read(db => db.FindSetting(Setting)!);
        if (Task.Run(() => replicas.AreOthersInNetworkAsync(CancellationToken.None)).GetAwaiter().GetResult()) return null;

        var taken = new ReplicaLock(replicas);
        if (database.Write([$"UPDATE settings SET value = {Guid.NewGuid().ToString("n")} WHERE name = {Setting} AND value = {last}"]) > 0) return taken;

        taken.Dispose();
        return null;
    }

    public void Dispose() => _replicas.IsInNetwork = false;
}
