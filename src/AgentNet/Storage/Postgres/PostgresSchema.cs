using System.Globalization;
using System.Text.RegularExpressions;
using LinqToDB.Data;
using Npgsql;

namespace AgentNet.Storage.Postgres;

/// <summary>The schema of a PostgreSQL database that contains the store, or will. Applications and other networks may use the same database.</summary>
/// <param name="ConnectionString">The connection string whose queries find the tables of this schema.</param>
/// <param name="LockSpace">Distinguishes the advisory locks of this store. It is 0 for the first store of a database, whose locks earlier builds take too.</param>
internal sealed partial record PostgresSchema(string Name, string ConnectionString, bool HasStore, long LockSpace)
{
    public const string DefaultName = "agentnet";

    /// <summary>Precedes the name of each table of the store, in the table "settings".</summary>
    public const string TableSetting = "table ";

    public const string LockSetting = "lock-space";

    /// <summary>Whether the tables of Akka's journal were complete at the last <see cref="Update"/>.</summary>
    public bool HasJournal { get; private init; }

    /// <summary>Refuses a name that would need quotes, or that belongs to PostgreSQL.</summary>
    public static void CheckName(string name)
    {
        if (!NamePattern().IsMatch(name))
        {
            throw new AgentNetException(
                "invalid-setting", $"'AgentNet:DatabaseSchema' cannot be '{name}'. Use 1 to 63 lowercase letters, digits and '_', and do not begin with a digit or pg_.");
        }
    }

    /// <summary>Finds the store, or the place for a new one. It changes nothing.</summary>
    /// <param name="wanted">The value of AgentNet:DatabaseSchema.</param>
    public static PostgresSchema Find(PostgresHost host, string connectionString, string? wanted)
    {
        using var source = host.CreateSource(settings => settings.Pooling = false);
        using var db = new DataConnection(PostgresSessions.CreateOptions(source.CreateConnection, ConnectionRetry.Silent));
        var catalog = PostgresCatalog.Read(db);
        var name = catalog.Choose(wanted, schema => FindLockSpace(db, schema) == 0);
        var hasStore = catalog.HasStore(name);

        // The path has no second schema, so a query for a missing table cannot find that of an application.
        var path = name == catalog.CurrentSchema
            ? connectionString
            : new NpgsqlConnectionStringBuilder(connectionString) { SearchPath = name }.ConnectionString;
        var lockSpace = (hasStore ? FindLockSpace(db, name) : 0) ?? throw new AgentNetException(
            "store-unavailable",
            $"The user of AgentNet:Database may not read the store in the schema '{name}'. Its owner can run `agentnet migrate --grant NAME`. "
            + "For another cluster, set AgentNet:DatabaseSchema.");
        return new PostgresSchema(name, path, hasStore, lockSpace);
    }

    /// <inheritdoc cref="Database.LockKey"/>
    public long LockKey(int number) => (LockSpace << 32) + number;

    /// <summary>Creates the schema, tables, columns and indexes that do not exist yet.</summary>
    /// <param name="more">Runs at the end of the same transaction.</param>
    /// <remarks>It fails soon if a table is locked, see <see cref="SchemaLocks"/>.</remarks>
    /// <exception cref="AgentNetException">The schema cannot be created, or another program has a table in it whose name the store needs.</exception>
    public PostgresSchema Update(DataConnection db, Action? more = null)
    {
        // Nodes that start at the same time do this one after the other.
        using var transaction = db.BeginTransaction();
        db.Run($"SELECT pg_advisory_xact_lock(1)");
        var catalog = PostgresCatalog.Read(db);
        catalog.Check(Name);
        Create(db, catalog, Name);
        var missing = Tables.FindMissing(catalog, Name).FindAll(change => !IndexBuilder.Takes(db, change));
        if (catalog.HasStore(Name) && missing.Count > 0) db.Run($"{SchemaLocks.Limit}");
        foreach (var change in missing) db.Run(change.ToPostgres());
        if (!catalog.HasStore(Name)) AssignLockSpace(db, catalog, Name);

        // A backup by an earlier build must also contain the tables that it does not know.
        var names = Tables.Names.Select(table => TableSetting + table);
        db.Run($"INSERT INTO settings(name, value) SELECT unnest(ARRAY[{names}]), '' ON CONFLICT DO NOTHING");
        var updated = this with { HasStore = true, HasJournal = Tables.HasJournal(catalog, Name), LockSpace = ReadLockSpace(db, Name) };
        more?.Invoke();
        transaction.Commit();
        return updated;
    }

    /// <summary>Returns the tables of the store, each with its schema and in quotes. Some may not exist yet.</summary>
    public List<string> ListTables(DataConnection db) =>
    [
        .. db.ReadList(row => row.GetString(0)[TableSetting.Length..], $"SELECT name FROM settings WHERE name LIKE {TableSetting + "%"}")
            .Union(Tables.Names).Select(table => $"{new SqlName(Name)}.{new SqlName(table)}"),
    ];

    /// <summary>Creates the schema if it does not exist. It must be first in the search path of the connection.</summary>
    public static void Create(DataConnection db, PostgresCatalog catalog, string name)
    {
        // Even with IF NOT EXISTS, the statement needs the right to create schemas.
        if (!catalog.Schemas.Contains(name)) db.Run($"CREATE SCHEMA {new SqlName(name)}");
        if (db.ReadValue<string?>($"SELECT current_schema()::text") != name)
        {
            throw new AgentNetException(
                "store-unavailable",
                $"The user of AgentNet:Database may not use the schema '{name}'. Grant USAGE and CREATE on it, or run `agentnet migrate --grant NAME`.");
        }
    }

    /// <summary>Gives a store that was just created or restored its own advisory locks, if the database has another store.</summary>
    public static void AssignLockSpace(DataConnection db, PostgresCatalog catalog, string name)
    {
        db.Run($"DELETE FROM {new SqlName(name)}.settings WHERE name = {LockSetting}");
        if (!catalog.Schemas.Any(other => other != name && catalog.HasStore(other))) return;

        db.Run($"INSERT INTO {new SqlName(name)}.settings(name, value) SELECT {LockSetting}, oid::text FROM pg_namespace WHERE nspname::text = {name}");
    }

    /// <summary>Returns null if the store belongs to another user.</summary>
    private static long? FindLockSpace(DataConnection db, string name)
    {
        try
        {
            return ReadLockSpace(db, name);
        }
        catch (PostgresException refused) when (refused.SqlState == PostgresErrorCodes.InsufficientPrivilege)
        {
            return null;
        }
    }

    private static long ReadLockSpace(DataConnection db, string name) =>
        long.Parse(
            db.ReadValue<string?>($"SELECT value FROM {new SqlName(name)}.settings WHERE name = {LockSetting}") ?? "0",
            CultureInfo.InvariantCulture);

    [GeneratedRegex(@"^(?!pg_|information_schema\z)[a-z_][a-z0-9_]{0,62}\z")]
    private static partial Regex NamePattern();
}
