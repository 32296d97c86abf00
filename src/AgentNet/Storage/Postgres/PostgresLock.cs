using System.Data.Common;
using Npgsql;

namespace AgentNet.Storage.Postgres;

/// <summary>The <see cref="StoreLock"/> in PostgreSQL. It lasts as long as this process, even if the database restarts or fails over.</summary>
internal sealed class PostgresLock : IDisposable
{
    public const int Store = 0x41474e45;

    private readonly PeriodicTimer _timer = new(TimeSpan.FromSeconds(1));
    private volatile long[] _keys;

    private PostgresLock(Database database, NpgsqlConnection session, long key)
    {
        _keys = [key];
        _ = KeepAsync(database, session);
    }

    /// <param name="database">The database with the store.</param>
    /// <param name="formsNetwork">Whether to take the lock only if no other node holds it.</param>
    public static PostgresLock? TryTake(Database database, bool formsNetwork)
    {
        var key = database.LockKey(Store);

        // A pool would keep the lock of a closed connection until it reuses the connection.
        var session = database.CreateUnpooledConnection();
        ConnectionRetry.Silent.Execute(session.Open);

        // A session does not block itself, so it can take the shared lock before it releases the exclusive one.
        var isTaken = formsNetwork
            ? Ask(session, "pg_try_advisory_lock", key) && Ask(session, "pg_try_advisory_lock_shared", key) && Ask(session, "pg_advisory_unlock", key)
            : Ask(session, "pg_try_advisory_lock_shared", key);
        if (isTaken) return new PostgresLock(database, session, key);

        session.Dispose();
        return null;
    }

    /// <summary>Holds another shared lock too, within a second.</summary>
    public void Add(long key) => _keys = [.. _keys, key];

    public void Dispose() => _timer.Dispose();

    private static bool Ask(NpgsqlConnection session, string function, long key)
    {
        using var command = new NpgsqlCommand($"SELECT {function}({key})", session);
        return (bool)command.ExecuteScalar()!;
    }

    /// <summary>Checks the session, and takes the locks that it lacks.</summary>
    /// <param name="held">The number of keys that it has. With 0, it is not open yet.</param>
    private static async Task<bool> TryHoldAsync(Database database, NpgsqlConnection session, long[] keys, int held)
    {
        try
        {
            if (held == 0) await database.Connector.OpenAsync(session.OpenAsync, CancellationToken.None);
            var missing = keys.Skip(held).Select(key => $" AND pg_try_advisory_lock_shared({key})");
            await using var command = new NpgsqlCommand($"SELECT true{string.Concat(missing)}", session);
            return (bool)(await command.ExecuteScalarAsync())!;
        }
        catch (DbException)
        {
            return false;
        }
    }

    private static async Task CloseAfterAsync(Task use, NpgsqlConnection session)
    {
        await use.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await session.DisposeAsync();
    }

    private async Task KeepAsync(Database database, NpgsqlConnection session)
    {
        var held = 1;
        while (await _timer.WaitForNextTickAsync())
        {
            // The primary may be another host by now, and its locks must not wait for a silent one.
            var (keys, serverChanged) = (_keys, database.ServerChanged);
            if (held == 0) session = database.CreateUnpooledConnection();
            var hold = TryHoldAsync(database, session, keys, held);
            await ((Task)hold.WaitAsync(serverChanged)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            held = hold is { IsCompletedSuccessfully: true, Result: true } ? keys.Length : 0;
            if (held == 0) _ = CloseAfterAsync(hold, session);
        }

        if (held > 0) await session.DisposeAsync();
    }
}
