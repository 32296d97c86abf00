using AgentNet.Storage.Postgres;
using LinqToDB.Data;
using Npgsql;
using NpgsqlTypes;

namespace AgentNet.Storage.Moving;

/// <summary>The tables of a store in PostgreSQL. One session has the lock and does the work, so the work ends if the lock is lost.</summary>
internal sealed class PostgresTables : StoreTables
{
    private const int FetchSize = 500;

    // Akka.Persistence.Sql would not find the entries of a longer id.
    private const int MaxIdLength = 255;

    private readonly Database _database;
    private readonly NpgsqlDataSource _source;
    private PostgresSchema _schema;
    private bool _isLocked;

    public PostgresTables(Database database)
    {
        _database = database;
        _schema = database.Schema;
        _source = database.Connector.Host.CreateSource(settings =>
        {
            settings.Pooling = false;
            settings.CommandTimeout = 0;
        });
        Db = new DataConnection(PostgresSessions.CreateOptions(_source.CreateConnection, ConnectionRetry.Silent));

        // Large tables take long, and the other side may be slow. A scan must begin with the first row, and a policy must not hide rows in silence.
        Db.Run($"""
            SET statement_timeout = 0; SET idle_in_transaction_session_timeout = 0; SET tcp_user_timeout = 0;
            SET synchronize_seqscans = off; SET row_security = off;
            SELECT set_config(name, '0', false) FROM pg_settings WHERE name IN ('idle_session_timeout', 'transaction_timeout')
            """);
        Place = $"the schema '{_schema.Name}' of the database {Db.ReadValue<string>($"SELECT current_database()::text")} on {database.Connector.Host}";
    }

    public override string Place { get; }

    protected override DataConnection Db { get; }

    protected override bool HasSettings => _schema.HasStore;

    public override Dictionary<string, string[]> ReadTables()
    {
        // This refuses a table of another program that has one of our names.
        PostgresCatalog.Read(Db).Check(_schema.Name);
        return !_schema.HasStore ? [] : ReadColumns(
            $"""
            SELECT relname::text, attname::text FROM pg_class JOIN pg_attribute ON attrelid = pg_class.oid
            WHERE pg_class.oid IN (SELECT to_regclass(name) FROM unnest(ARRAY[{_schema.ListTables(Db)}]) AS name) AND attnum > 0 AND NOT attisdropped
            ORDER BY attnum
            """);
    }

    public override void Read(string table, string[] columns, Action<object?[]> use)
    {
        // Without a cursor, an interruption would wait until the server has sent the whole table.
        using var own = Db.Transaction is null ? Db.BeginTransaction() : null;
        Db.Run($"DECLARE copied NO SCROLL CURSOR FOR SELECT {new SqlPart(ListOf(columns))} FROM {new SqlName(table)}");
        var count = FetchSize;
        while (count == FetchSize) count = ReadRows($"FETCH {FetchSize} FROM copied", use);
        Db.Run($"CLOSE copied");
        own?.Commit();
    }

    public override long ReadJournalCounter() => Db.ReadValue<long>(
        $"""
        SELECT COALESCE(MAX(pg_sequence_last_value(pg_get_serial_sequence(name, 'ordering'))), 0)
        FROM unnest(ARRAY[to_regclass('journal')::text]) AS name
        """);

    public override bool TryLock()
    {
        // The locks of a store are known once it exists.
        if (_isLocked || !_schema.HasStore) return true;
        if (_database.Schema.HasStore && ReadTables().ContainsKey("nodes") && !new NodeStore(_database).IsAbandoned(StoreLock.TimeToRetake)) return false;

        return _isLocked = Db.ReadValue<bool>($"SELECT pg_try_advisory_lock({_schema.LockKey(PostgresLock.Store)})");
    }

    public override void Create(Action more) => _schema = _schema.Update(Db, () =>
    {
        _schema = _schema with { HasStore = true };
        Db.Run($"{new SqlPart(PostgresJournal.Script)}");
        more();
    });

    public override IRowBatch BeginBatch(string table, string[] columns)
    {
        var types = Db.ReadList(
            row => new Column(row.GetString(0), row.GetString(1)),
            $"SELECT attname::text, atttypid::regtype::text FROM pg_attribute WHERE attrelid = to_regclass({table}) AND attnum > 0");
        var connection = (NpgsqlConnection)Db.OpenDbConnection();
        var import = connection.BeginBinaryImport($"COPY {new SqlName(table)}({ListOf(columns)}) FROM STDIN (FORMAT binary)");
        return new Batch(import, [.. columns.Select(name => types.Single(column => column.Name == name))]);
    }

    public override void Clear(string table) => Db.Run($"TRUNCATE {new SqlName(table)}");

    public override void Finish(long journalCounter)
    {
        Db.Run($"SELECT setval(pg_get_serial_sequence('journal', 'ordering'), GREATEST({journalCounter}, MAX(ordering), 1)) FROM journal");

        // Without statistics, the first queries of the nodes would read whole tables.
        Db.Run($"ANALYZE {new SqlPart(ListOf([.. Tables.Names]))}");
    }

    public override void Dispose()
    {
        Db.Dispose();
        _source.Dispose();
    }

    private sealed record Column(string Name, string Type);

    private sealed class Batch(NpgsqlBinaryImporter import, Column[] columns) : IRowBatch
    {
        public void Add(object?[] row)
        {
            import.StartRow();
            for (var index = 0; index < row.Length; index++)
            {
                var column = columns[index];
                switch (row[index], column.Type)
                {
                    case (null, _): import.WriteNull(); break;
                    case (long number, "bigint"): import.Write(number, NpgsqlDbType.Bigint); break;
                    case (long number and >= int.MinValue and <= int.MaxValue, "integer"): import.Write((int)number, NpgsqlDbType.Integer); break;
                    case (long flag and (0 or 1), "boolean"): import.Write(flag == 1, NpgsqlDbType.Boolean); break;
                    case (byte[] bytes, "bytea"): import.Write(bytes, NpgsqlDbType.Bytea); break;
                    case (string text, "text"): import.Write(Check(text, column), NpgsqlDbType.Text); break;
                    default: throw new InvalidDataException($"a value in the column {column.Name} is no {column.Type}.");
                }
            }
        }

        public void Commit() => import.Complete();

        public void Dispose() => import.Dispose();

        // A store on SQLite can have such texts.
        private static string Check(string text, Column column)
        {
            var isTooLong = column.Name == "persistence_id" && text.Length > MaxIdLength;
            if (!isTooLong && !text.Contains('\0')) return text;

            var problem = isTooLong ? $"more than {MaxIdLength} characters" : "the character U+0000";
            throw new InvalidDataException(
                $"a store on PostgreSQL cannot have {problem} in the column {column.Name}: '{text.Replace("\0", @"\0")}'. "
                + "Start a node on the source, and delete what has this name, for example with `agentnet forget`.");
        }
    }
}
