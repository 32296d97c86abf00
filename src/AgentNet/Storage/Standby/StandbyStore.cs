using AgentNet.Storage.Postgres;
using LinqToDB.Data;
using Npgsql;

namespace AgentNet.Storage.Standby;

/// <summary>Keeps the lease in the store, where it binds every node and reaches the standby. Only <see cref="Promote"/> needs a special right.</summary>
internal sealed class StandbyStore(Database database)
{
    public const string TableIsMissing = PostgresErrorCodes.UndefinedTable;
    public const string RightIsMissing = PostgresErrorCodes.InsufficientPrivilege;

    // A dead connection must not use up the lease.
    private const int TimeoutSeconds = 5;

    public bool IsInRecovery() => Ask(db => db.ReadValue<bool>($"SELECT pg_is_in_recovery()"));

    public StandbyState Read() => Ask(db => db.ReadList(
        row => new StandbyState(
            Slot: row.IsDBNull(0) ? null : row.GetString(0),
            Lease: row.IsDBNull(1) ? null : TimeSpan.FromMilliseconds(row.GetInt64(1)),
            IsDisabled: row.GetBoolean(2),
            Heartbeat: row.IsDBNull(3) ? null : DateTimeOffset.FromUnixTimeMilliseconds(row.GetInt64(3)),
            OwnSlot: row.GetString(4),
            IsInRecovery: row.GetBoolean(5),
            Now: row.GetFieldValue<DateTimeOffset>(6)),
        $"""
        SELECT (SELECT value FROM settings WHERE name = 'standby-slot'), (SELECT value::bigint FROM settings WHERE name = 'standby-lease'),
            EXISTS (SELECT FROM settings WHERE name = 'standby-disabled'), (SELECT value::bigint FROM settings WHERE name = 'standby-heartbeat'),
            coalesce(current_setting('primary_slot_name', true), ''), pg_is_in_recovery(), now()
        """).Single());

    /// <summary>Whether this standby is connected to its primary, or is trying to connect at this moment.</summary>
    public bool IsReceiving() => Ask(db => db.ReadValue<bool>($"SELECT EXISTS (SELECT FROM pg_stat_wal_receiver)"));

    /// <summary>Returns synchronous_standby_names if it names no server that follows this one, so that no write would end. Otherwise returns null.</summary>
    public string? FindMissingStandbys() => Ask(db => db.ReadList(
        row => row.GetString(0),
        $"""
        SELECT names FROM current_setting('synchronous_standby_names') AS names
        WHERE names <> '' AND current_setting('synchronous_commit') NOT IN ('local', 'off')
            AND NOT EXISTS (SELECT FROM pg_stat_replication WHERE strpos(names, '*') > 0 OR strpos(lower(names), lower(application_name)) > 0)
        """).SingleOrDefault());

    /// <summary>Whether a standby can follow this server through the slot.</summary>
    public bool HasSlot(string slot) => Ask(db => db.ReadValue<bool>($"SELECT EXISTS (SELECT FROM pg_replication_slots WHERE slot_name::text = {slot})"));

    /// <summary>Reads the position of a slot, and then writes a heartbeat for the standby to confirm. Returns null if there is no such slot.</summary>
    public SlotPosition? Probe(string slot)
    {
        var position = Ask(db => db.ReadList(
            row => new SlotPosition(row.GetInt64(0), row.IsDBNull(1) ? null : row.GetInt64(1)),
            $"""
            SELECT (pg_current_wal_insert_lsn() - '0/0')::bigint, (restart_lsn - '0/0')::bigint
            FROM pg_replication_slots WHERE slot_name::text = {slot} AND slot_type = 'physical'
            """).SingleOrDefault());
        if (position is not null) WriteHeartbeat();
        return position;
    }

    /// <summary>Whether nodes hold the lock of the store without a <see cref="ProcessLock"/>: those of earlier releases, and those that are starting.</summary>
    public bool HasEarlierNodes() => Ask(db => db.ReadValue<bool>($"""
        SELECT EXISTS (
            SELECT FROM pg_locks JOIN pg_database ON pg_database.oid = database WHERE locktype = 'advisory' AND datname = current_database() GROUP BY pid
            HAVING bool_or(((classid::bigint << 32) | objid::bigint) = {database.LockKey(PostgresLock.Store)})
                AND NOT bool_or(classid::bigint = {PostgresLock.Store}))
        """));

    /// <returns>False if there is a lease already.</returns>
    public bool TryAddLease(string slot, TimeSpan lease) => 0 < database.Write(
    [
        Statement.MustChange($"INSERT INTO settings(name, value) VALUES ('standby-lease', {(long)lease.TotalMilliseconds}) ON CONFLICT DO NOTHING"),
        StoredSettings.Save("standby-slot", slot),
        $"DELETE FROM settings WHERE name = 'standby-disabled'",
    ]);

    public void MarkDisabled() => database.Write([StoredSettings.Save("standby-disabled", "")]);

    public void RemoveLease() =>
        database.Write([$"DELETE FROM settings WHERE name = 'standby-lease' AND EXISTS (SELECT FROM settings WHERE name = 'standby-disabled')"]);

    /// <summary>Asks the server to apply all that it has received, and then to become a primary. It does not wait for that.</summary>
    public void Promote() => Ask(db => db.ReadValue<bool>($"SELECT pg_promote(wait => false)"));

    /// <summary>Opens a promoted standby to the nodes that wait for it. They must not try to join those of the other region.</summary>
    public void Activate(string slot) => database.Write(
    [
        Statement.MustChange($"DELETE FROM settings WHERE name = 'standby-slot' AND value = {slot}"),
        $"DELETE FROM settings WHERE name LIKE {WriteLease.SettingsPattern}",
        $"DELETE FROM nodes",
    ]);

    // Any later write serves as a confirmation, so all nodes share a few heartbeats a second.
    private void WriteHeartbeat()
    {
        Statement heartbeat = $"""
            INSERT INTO settings(name, value) SELECT 'standby-heartbeat', ms::text FROM (SELECT floor(extract(epoch FROM now()) * 1000)::bigint) AS clock(ms)
            WHERE NOT EXISTS (SELECT FROM settings WHERE CASE WHEN name = 'standby-heartbeat' THEN abs(value::bigint - ms) < 250 END)
            ON CONFLICT (name) DO UPDATE SET value = excluded.value
            """;
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(TimeoutSeconds));
        try
        {
            Task.Run(() => database.WriteAsync([heartbeat], limit.Token)).GetAwaiter().GetResult();
        }
        catch (OperationCanceledException)
        {
            // The next probe shows that nothing was confirmed.
        }
    }

    private T Ask<T>(Func<DataConnection, T> query) => database.Read(db =>
    {
        db.CommandTimeout = TimeoutSeconds;
        return query(db);
    });
}
