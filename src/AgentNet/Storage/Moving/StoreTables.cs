using System.Data.Common;
using LinqToDB.Data;

namespace AgentNet.Storage.Moving;

/// <summary>The tables of a store that no node uses, through one connection. The store need not exist yet.</summary>
internal abstract class StoreTables : IRowSource, IDisposable
{
    public abstract string Place { get; }

    public MoveMark? Mark => MoveMark.Parse(FindSetting(MoveMark.Setting));

    protected abstract DataConnection Db { get; }

    protected abstract bool HasSettings { get; }

    public static StoreTables Of(Database database) => database.IsPostgres ? new PostgresTables(database) : new SqliteTables(database.Path);

    public string? FindSetting(string name) => HasSettings ? Db.FindSetting(name) : null;

    public long Count(string table) => Db.ReadValue<long>($"SELECT COUNT(*) FROM {new SqlName(table)}");

    public abstract Dictionary<string, string[]> ReadTables();

    public abstract void Read(string table, string[] columns, Action<object?[]> use);

    public abstract long ReadJournalCounter();

    /// <summary>Keeps all nodes and other moves out until this is disposed. A second call does no harm.</summary>
    /// <returns>False if they use the store.</returns>
    public abstract bool TryLock();

    /// <summary>Creates the missing tables, and runs more statements in the same transaction, so that no node finds them without a mark.</summary>
    public abstract void Create(Action more);

    public abstract IRowBatch BeginBatch(string table, string[] columns);

    public abstract void Clear(string table);

    /// <summary>Prepares the tables for nodes, once they have all rows.</summary>
    public abstract void Finish(long journalCounter);

    /// <summary>Runs statements in one transaction, which is that of <see cref="Create"/> during that call.</summary>
    public virtual void Write(IReadOnlyList<Statement> statements)
    {
        using var own = Db.Transaction is null ? Db.BeginTransaction() : null;
        foreach (var statement in statements) Db.Run(statement);
        own?.Commit();
    }

    public abstract void Dispose();

    protected static string ListOf(string[] columns) => string.Join(", ", columns.Select(column => new SqlName(column)));

    protected Dictionary<string, string[]> ReadColumns(Statement tablesAndColumns) => Db
        .ReadList(row => (Table: row.GetString(0), Column: row.GetString(1)), tablesAndColumns)
        .GroupBy(row => row.Table, row => row.Column)
        .ToDictionary(table => table.Key, table => table.ToArray());

    /// <summary>Returns the number of rows.</summary>
    protected int ReadRows(string query, Action<object?[]> use)
    {
        using var command = Db.OpenDbConnection().CreateCommand();
        command.CommandText = query;
        using var reader = command.ExecuteReader();
        var row = new object?[reader.FieldCount];
        var count = 0;
        for (; reader.Read(); count++)
        {
            for (var column = 0; column < row.Length; column++) row[column] = ReadValue(reader, column);
            use(row);
        }

        return count;
    }

    private static object? ReadValue(DbDataReader reader, int column) => reader.GetValue(column) switch
    {
        DBNull => null,
        bool isSet => isSet ? 1L : 0L,
        int number => (long)number,
        var other => other,
    };
}
