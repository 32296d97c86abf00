using LinqToDB;
using LinqToDB.Data;
using Microsoft.Data.Sqlite;

namespace AgentNet.Storage.Moving;

/// <summary>The tables in the SQLite file of a data folder, or in its backup. Only <see cref="Create"/> creates the file.</summary>
internal class SqliteTables(string path, bool isReadOnly = false) : StoreTables
{
    private DataConnection? _db;
    private FileStream? _lock;

    public override string Place => Path.GetFileName(path) == "agentnet.db" ? $"the folder {Folder}" : $"the file {path}";

    /// <summary>Whether the file belongs to a replicated store. The backup of a replica has its table too, but not its folder.</summary>
    public bool IsReplica => Has("replica") && Directory.Exists(Path.Combine(Folder, "replica"));

    protected override DataConnection Db => _db ??= Open();

    protected override bool HasSettings => Has("settings");

    private string Folder => Path.GetDirectoryName(path)!;

    public override Dictionary<string, string[]> ReadTables() => !File.Exists(path) ? [] : ReadColumns(
        $"""
        SELECT t.name, c.name FROM sqlite_master t JOIN pragma_table_info(t.name) c
        WHERE t.type = 'table' AND substr(t.name, 1, 7) <> 'sqlite_' AND t.name NOT IN ('replica', 'replica_writes') ORDER BY c.cid
        """);

    public override void Read(string table, string[] columns, Action<object?[]> use) => ReadRows($"SELECT {ListOf(columns)} FROM {new SqlName(table)}", use);

    public override long ReadJournalCounter() =>
        Has("sqlite_sequence") ? Db.ReadValue<long>($"SELECT COALESCE(MAX(seq), 0) FROM sqlite_sequence WHERE name = 'journal'") : 0;

    public override bool TryLock()
    {
        Directory.CreateDirectory(Folder);
        return (_lock ??= StoreLock.TryOpen(path, "lock", alone: true)) is not null;
    }

    public override void Create(Action more)
    {
        Db.Run($"PRAGMA journal_mode = WAL");
        using var transaction = Db.BeginTransaction();

        // The log of a former replica does not continue the new content. Without these tables, a node discards it.
        Db.Run($"DROP TABLE IF EXISTS replica; DROP TABLE IF EXISTS replica_writes");
        Tables.UpdateWithJournal(Db);
        more();
        transaction.Commit();
    }

    public override IRowBatch BeginBatch(string table, string[] columns) => new Batch((SqliteConnection)Db.OpenDbConnection(), table, columns);

    public override void Clear(string table) => Db.Run($"DELETE FROM {new SqlName(table)}");

    public override void Finish(long journalCounter) => Write(
    [
        $"DELETE FROM sqlite_sequence WHERE name = 'journal'",
        $"INSERT INTO sqlite_sequence(name, seq) SELECT 'journal', MAX({journalCounter}, COALESCE(MAX(ordering), 0)) FROM journal",
    ]);

    public override void Dispose()
    {
        _db?.Dispose();
        _lock?.Dispose();
    }

    private bool Has(string table) =>
        File.Exists(path) && Db.ReadValue<long>($"SELECT COUNT(*) FROM sqlite_master WHERE type = 'table' AND name = {table}") > 0;

    private DataConnection Open()
    {
        var mode = isReadOnly ? SqliteOpenMode.ReadOnly : SqliteOpenMode.ReadWriteCreate;
        var settings = new SqliteConnectionStringBuilder { DataSource = path, Mode = mode, Pooling = false };
        return new DataConnection(new DataOptions()
            .UseConnectionString(ProviderName.SQLiteMS, settings.ConnectionString)
            .UseAfterConnectionOpened(connection => Database.Execute(connection, $"{Database.PrepareConnection}; PRAGMA cache_size = -32768")));
    }

    private sealed class Batch : IRowBatch
    {
        private readonly SqliteTransaction _transaction;
        private readonly SqliteCommand _insert;

        public Batch(SqliteConnection connection, string table, string[] columns)
        {
            _transaction = connection.BeginTransaction();
            _insert = connection.CreateCommand();
            var names = columns.Select((_, index) => $"@p{index}").ToList();
            _insert.CommandText = $"INSERT INTO {new SqlName(table)}({ListOf(columns)}) VALUES ({string.Join(", ", names)})";
            _insert.Parameters.AddRange(names.Select(name => new SqliteParameter(name, DBNull.Value)));
        }

        public void Add(object?[] row)
        {
            for (var column = 0; column < row.Length; column++) _insert.Parameters[column].Value = row[column] ?? DBNull.Value;
            _insert.ExecuteNonQuery();
        }

        public void Commit() => _transaction.Commit();

        public void Dispose()
        {
            _insert.Dispose();
            _transaction.Dispose();
        }
    }
}
