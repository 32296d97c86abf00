using System.Data.Common;
using System.IO.Compression;
using AgentNet.Storage;
using AgentNet.Storage.Moving;
using LinqToDB.Data;

namespace AgentNet.Tests.Storage.Moving;

/// <summary>The places of a test's store. It fills and reads them by the database's own list of tables, so it also covers those that are added later.</summary>
internal sealed class MovingStores : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    /// <summary>A data folder.</summary>
    public AgentNetOptions First => Folder("first");

    /// <summary>A schema of PostgreSQL under that profile, and otherwise another folder.</summary>
    public AgentNetOptions Second => OfProfile("second");

    public static MoveResult Move(AgentNetOptions from, AgentNetOptions to, Action<MoveProgress>? report = null, bool replaces = false) =>
        new StoreMover(report ?? (_ => { }), default) { Replaces = replaces }.Move(from, to);

    public static void Interrupt(AgentNetOptions from, AgentNetOptions to, Func<MoveProgress, bool> isTime) =>
        Should.Throw<OperationCanceledException>(() => Move(from, to, progress =>
        {
            if (isTime(progress)) throw new OperationCanceledException();
        }));

    /// <summary>Opens a store as a node does. Returns the code of the refusal, or null.</summary>
    public static string? FindRefusal(AgentNetOptions place)
    {
        using var database = new Database(place);
        return (Record.Exception(database.Initialize) is { } refusal ? refusal.ShouldBeOfType<AgentNetException>() : null)?.Code;
    }

    public static void Run(AgentNetOptions place, string sql) => Use(place, db => db.Execute(sql));

    public static T Use<T>(AgentNetOptions place, Func<DataConnection, T> use)
    {
        using var database = new Database(place);
        return database.Read(use);
    }

    /// <summary>Returns each row as a text, without those that belong to the place.</summary>
    public static List<string> Read(AgentNetOptions place) => Use(place, db => (List<string>)
    [
        .. db.Query<string>(IsPostgres(place)
                ? "SELECT tablename::text FROM pg_tables WHERE schemaname = current_schema()"
                : "SELECT name FROM sqlite_master WHERE type = 'table' AND name NOT LIKE 'sqlite%' AND name NOT LIKE 'replica%'")
            .ToList().Except(NodeStore.TableNames)
            .SelectMany(table => db.Query(row => $"{table}: {Describe(row)}", $"SELECT * FROM {table}").ToList())
            .Where(row => !((string[])["move ", "table ", "lock-space ", "formed ", "earlier-release "])
                .Any(name => row.StartsWith($"settings: {name}", StringComparison.Ordinal)))
            .Order(StringComparer.Ordinal),
    ]);

    public AgentNetOptions Folder(string name) => new() { DataFolder = _folder[name] };

    public AgentNetOptions OfProfile(string name) => TestProfile.StoreOptions(_folder[name]);

    /// <summary>Creates a store in <see cref="First"/> with two rows in each table, whose values are hard to copy.</summary>
    public void Fill()
    {
        FindRefusal(First).ShouldBeNull();
        Use(First, db =>
        {
            Tables.UpdateWithJournal(db);
            var columns = db.Query(
                row => (Table: row.GetString(0), Type: row.GetString(1), IsOptional: row.GetBoolean(2)),
                """
                SELECT t.name, c.type, NOT c."notnull" AND NOT c.pk FROM sqlite_master t JOIN pragma_table_info(t.name) c
                WHERE t.type = 'table' AND t.name NOT LIKE 'sqlite%' ORDER BY t.name, c.cid
                """).ToList();
            foreach (var table in columns.GroupBy(column => column.Table))
            {
                foreach (var isFirst in (bool[])[true, false])
                {
                    var values = table.Select((column, index) => column.IsOptional && isFirst ? "NULL" : ValueOf(table.Key, column.Type, index, isFirst));
                    db.Execute($"INSERT INTO {table.Key} VALUES ({string.Join(", ", values)})");
                }
            }

            return true;
        });
    }

    public void AddScores(int count) => Run(
        First,
        $"""
        WITH RECURSIVE numbers(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM numbers WHERE n < {count})
        INSERT INTO scores SELECT 'task-' || n, 'speed', 0, n, '', '', n FROM numbers
        """);

    public void Unpack(string release)
    {
        using var packed = new GZipStream(File.OpenRead(RepositoryRoot.Find($"tests/Compatibility/{release}/store.db.gz")), CompressionMode.Decompress);
        using var file = File.Create(Path.Combine(Directory.CreateDirectory(First.DataFolder).FullName, "agentnet.db"));
        packed.CopyTo(file);
    }

    public void Dispose() => _folder.Dispose();

    private static bool IsPostgres(AgentNetOptions place) => place is { Database: not null, IsReplicated: false };

    private static string ValueOf(string table, string type, int column, bool isFirst) => type switch
    {
        "BIT" => isFirst ? "0" : "1",
        "INTEGER" => $"{column + (isFirst ? 1 : table is "journal" or "snapshot" ? 100 : 1L << 40)}",
        "BLOB" or "VARBINARY" => isFirst ? "x''" : $"x'005c0a09ff{column:x2}'",
        _ => isFirst ? "''" : $"'{column} Grüße 🙂 \\N \\\\x00 \t\r\n\\.\n'",
    };

    private static string Describe(DbDataReader row) => string.Join(' ', Enumerable.Range(0, row.FieldCount).Select(column => row[column] switch
    {
        DBNull => "(null)",
        bool isSet => isSet ? "1" : "0",
        byte[] bytes => $"x{Convert.ToHexString(bytes)}",
        var other => $"{other}",
    }));
}
