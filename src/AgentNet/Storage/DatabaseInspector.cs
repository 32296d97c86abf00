using System.Data.Common;
using AgentNet.Storage.Postgres;

namespace AgentNet.Storage;

/// <summary>Finds out whether a database keeps the data that it has confirmed.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class DatabaseInspector(Database database)
{
    private const int WriteTimeoutSeconds = 5;

    /// <summary>Checks the file of SQLite. Returns what is damaged, or null.</summary>
    public string? FindDamage() => database.Read(db => db.ReadValue<string>($"PRAGMA quick_check(1)")) is not "ok" and var damage ? damage : null;

    /// <summary>Returns the schema of PostgreSQL that has the store, or gets a new one.</summary>
    /// <exception cref="AgentNetException">A node could not use that schema.</exception>
    public string CheckSchema()
    {
        database.Read(PostgresCatalog.Read).Check(database.Schema.Name);
        return database.Schema.Name;
    }

    /// <summary>Describes what this release adds to a store in PostgreSQL, and what to do if its nodes may not. Null if there is nothing to report.</summary>
    internal (string Pending, string? Advice)? FindPendingChanges()
    {
        if (!database.IsPostgres) return null;
        if (!database.Schema.HasStore) return PostgresMigration.IsAllowed(database) ? null : ("The store has no tables yet", PostgresMigration.Advise(database));

        var tables = Tables.FindMissing(database.Read(PostgresCatalog.Read), database.Schema.Name).Select(change => change.LockedTable ?? change.Relation);
        return tables.Distinct().ToList() is [_, ..] changed
            ? ($"This release needs changes of the tables {string.Join(", ", changed)}", PostgresMigration.IsAllowed(database) ? null : PostgresMigration.Advise(database))
            : null;
    }

    /// <summary>Whether the server is a copy of another one, so that nodes cannot write to it.</summary>
    public bool IsStandby() => database.Read(db => db.ReadValue<bool>($"SELECT pg_is_in_recovery()"));

    /// <summary>Tries a write without effect on the store in PostgreSQL. Returns why it was not confirmed, or null.</summary>
    internal string? FindWriteProblem() => !database.Schema.HasStore ? null : database.Read(db =>
    {
        try
        {
            db.CommandTimeout = WriteTimeoutSeconds;
            db.Run($"{new SqlPart(PostgresWriter.Confirmation)}");
            return null;
        }
        catch (DbException failure)
        {
            return failure.InnerException is TimeoutException ? $"no answer within {WriteTimeoutSeconds} s" : failure.Message;
        }
    });

    /// <summary>Returns the number of servers that copy this one.</summary>
    public long CountStandbys() => database.Read(db => db.ReadValue<long>($"SELECT count(*) FROM pg_stat_replication"));

    /// <summary>Returns the settings of PostgreSQL as they apply to a node's connection, and where each comes from.</summary>
    public IReadOnlyDictionary<string, (string Value, string Source)> GetSettings() => database.Read(db => db
        .ReadList(row => (Name: row.GetString(0), Value: row.GetString(1), Source: row.GetString(2)), $"SELECT name, setting, source FROM pg_settings")
        .ToDictionary(row => row.Name, row => (row.Value, row.Source)));
}
