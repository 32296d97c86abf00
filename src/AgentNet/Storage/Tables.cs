using System.Text.RegularExpressions;
using AgentNet.Common;
using AgentNet.Storage.Postgres;
using LinqToDB.Data;
using Microsoft.Data.Sqlite;

namespace AgentNet.Storage;

/// <summary>
/// Creates the tables of all features from the steps of the schema: files such as 012-schedules.sql, each in the folder of its feature. Earlier releases
/// use the store at the same time and record no steps, so a node looks at what exists and adds the rest. CONTRIBUTING.md has the rules for a new step.
/// </summary>
internal static class Tables
{
    private const string JournalFile = "akka-journal.sql";

    private static readonly List<SchemaChange> Changes = [.. Steps.SelectMany(Read)];
    private static readonly List<SchemaChange> Journal = Read(JournalFile);

    /// <summary>The file names of the steps, in the order of their numbers.</summary>
    public static IEnumerable<string> Steps => typeof(Tables).Assembly.GetManifestResourceNames()
        .Where(file => file.EndsWith(".sql", StringComparison.Ordinal) && file != JournalFile).Order(StringComparer.Ordinal);

    /// <summary>The columns that each table has in all versions, also for the tables of Akka's journal. Only PostgreSQL needs them.</summary>
    public static ILookup<string, string> FirstColumns => field ??= (
        from table in Changes.Concat(Journal)
        where table.CreatesTable
        from column in Regex.Matches(table.Sql, @"[(,]\s*([a-z_0-9]+) +[A-Z]")
        select (table.Relation, Name: column.Groups[1].Value))
        .ToLookup(column => column.Relation, column => column.Name);

    /// <summary>All columns of each table.</summary>
    public static ILookup<string, string> Columns => field ??= FirstColumns
        .SelectMany(table => table, (table, column) => (Table: table.Key, Name: column))
        .Concat(Changes.Where(change => change.Column is not null).Select(change => (Table: change.Relation, Name: change.Column!)))
        .ToLookup(column => column.Table, column => column.Name);

    public static IEnumerable<string> Names => Changes.Concat(Journal).Where(change => change.CreatesTable).Select(change => change.Relation);

    public static IEnumerable<string> IndexNames => Changes.Concat(Journal).Where(change => change.CreatesIndex).Select(change => change.Relation);

    /// <summary>The indexes of our own tables that are not unique.</summary>
    public static IEnumerable<SchemaChange> PlainIndexes => Changes.Where(change => change.IndexedTable is not null);

    /// <summary>Creates the tables, columns and indexes that do not exist yet in SQLite.</summary>
    public static void Update(Database database)
    {
        if (database.Replicas is not null)
        {
            UpdateReplicas(database);
            return;
        }

        // Nodes that start at the same time do this one after the other.
        using var db = database.Open();
        using var transaction = db.BeginTransaction();
        foreach (var change in FindMissing(db, Changes)) db.Run(change.ToSqlite());
        transaction.Commit();
    }

    /// <summary>Does the same for a file that no node uses, also for Akka's journal, in the transaction of the caller.</summary>
    public static void UpdateWithJournal(DataConnection db)
    {
        foreach (var change in FindMissing(db, [.. Changes, .. Journal])) db.Run(change.ToSqlite());
    }

    /// <summary>Returns the changes that a schema of PostgreSQL lacks, apart from Akka's journal.</summary>
    public static List<SchemaChange> FindMissing(PostgresCatalog catalog, string schema)
    {
        var keyless = Changes.Where(change => change.CreatesTable && !change.Sql.Contains("PRIMARY KEY"));

        // Even for an index that exists, the statement locks its table. It would wait for a vacuum, and all writes would wait behind it.
        return [.. Changes.Concat(keyless.Select(table => SchemaChange.IdentifyRowsOf(table.Relation))).Where(change => !catalog.Has(schema, change))];
    }

    /// <summary>Whether Akka.Persistence.Sql has created all its tables and indexes.</summary>
    public static bool HasJournal(PostgresCatalog catalog, string schema) => Journal.TrueForAll(change => catalog.Has(schema, change));

    private static List<SchemaChange> Read(string file)
    {
        using var script = new StreamReader(typeof(Tables).Assembly.GetManifestResourceStream(file)!);
        return SchemaChange.Parse(script.ReadToEnd());
    }

    private static void UpdateReplicas(Database database)
    {
        while (FindMissingNow() is { Count: > 0 } missing)
        {
            try
            {
                database.Write(missing.ConvertAll(change => change.ToSqlite()));
                return;
            }
            catch (SqliteException) when (FindMissingNow().Count < missing.Count)
            {
                // Another node has added a column at the same time.
            }
        }

        List<SchemaChange> FindMissingNow() => database.Read(db => FindMissing(db, [.. Changes, .. Journal]));
    }

    /// <summary>Returns the changes that an SQLite file lacks.</summary>
    private static List<SchemaChange> FindMissing(DataConnection db, List<SchemaChange> changes)
    {
        var altered = changes.Where(change => change.Column is not null).Select(change => change.Relation).Distinct();
        var existing = db.ReadList(
            row => row.GetString(0),
            $"""
            SELECT name FROM sqlite_master
            UNION ALL SELECT t.name || '.' || c.name FROM sqlite_master t JOIN pragma_table_info(t.name) c WHERE t.name IN ({altered})
            """);
        return changes.FindAll(change => !existing.Contains(change.Column is null ? change.Relation : $"{change.Relation}.{change.Column}"));
    }
}
