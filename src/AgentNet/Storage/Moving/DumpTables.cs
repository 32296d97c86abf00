using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using AgentNet.Storage.Postgres;

namespace AgentNet.Storage.Moving;

/// <summary>The tables in a backup of PostgreSQL. It reads them from the script that pg_restore prints, and needs no server.</summary>
internal sealed partial class DumpTables : IRowSource
{
    private readonly PostgresDump _dump;
    private readonly string _schema;
    private readonly Dictionary<string, (string Name, string Type)[]> _columns = [];
    private readonly Dictionary<string, long> _counts = [];
    private readonly Dictionary<string, string> _settings = [];
    private Encoding _encoding = Encoding.UTF8;
    private long _journalCounter;

    /// <exception cref="IOException">The file is damaged.</exception>
    public DumpTables(PostgresDump dump, string schema, string place)
    {
        _dump = dump;
        _schema = schema;
        Place = place;
        var table = "";
        dump.Read(schema, dump.ListTables(schema), statement => table = Note(statement) ?? table, _ => _counts[table]++);
        Read("settings", [], row => _settings[(string)row[0]!] = (string)row[1]!);
    }

    public string Place { get; }

    public string? FindSetting(string name) => _settings.GetValueOrDefault(name);

    public Dictionary<string, string[]> ReadTables() =>
        _columns.ToDictionary(table => table.Key, table => Array.ConvertAll(table.Value, column => column.Name));

    public long Count(string table) => _counts.GetValueOrDefault(table);

    /// <summary>Reads all columns, as <see cref="ReadTables"/> lists them.</summary>
    public void Read(string table, string[] columns, Action<object?[]> use)
    {
        var types = _columns[table];
        var row = new object?[types.Length];
        _dump.Read(_schema, [table], _ => { }, line =>
        {
            var column = 0;
            foreach (var field in line.AsSpan().Split('\t'))
            {
                row[column] = Parse(line.AsSpan(field), types[column].Type, _encoding);
                column++;
            }

            use(row);
        });
    }

    public long ReadJournalCounter() => _journalCounter;

    /// <summary>Reads a value in the text format of COPY.</summary>
    /// <param name="field">Has one character for each byte.</param>
    internal static object? Parse(ReadOnlySpan<char> field, string type, Encoding encoding) => type switch
    {
        _ when field is @"\N" => null,
        "bigint" or "integer" => long.Parse(field, CultureInfo.InvariantCulture),
        "boolean" => field is "t" ? 1L : 0L,
        "bytea" when field.StartsWith(@"\\x") => Convert.FromHexString(field[3..]),

        // A server with bytea_output = escape writes bytes as COPY writes characters, and COPY escapes the result again.
        "bytea" => Encoding.Latin1.GetBytes(Unescape(Unescape(field.ToString()))),
        _ => encoding.GetString(Encoding.Latin1.GetBytes(Unescape(field.ToString()))),
    };

    private static string Unescape(string text) => Escape().Replace(text, escape => escape.Groups[1].Value switch
    {
        "b" => "\b",
        "f" => "\f",
        "n" => "\n",
        "r" => "\r",
        "t" => "\t",
        "v" => "\v",
        [_, _, _] octal => $"{(char)Convert.ToByte(octal, 8)}",
        var other => other,
    });

    /// <summary>Returns the table whose rows follow the statement, if any do.</summary>
    private string? Note(string statement)
    {
        if (PostgresDump.FindEncoding(statement) is { } name)
        {
            _encoding = name switch
            {
                "UTF8" or "SQL_ASCII" => Encoding.UTF8,
                "LATIN1" => Encoding.Latin1,
                _ => throw new IOException($"its encoding is {name}. Restore it to PostgreSQL, and then use `agentnet move`."),
            };
        }

        if (JournalCounter().Match(statement) is { Success: true } counter)
            _journalCounter = long.Parse(counter.Groups[1].Value, CultureInfo.InvariantCulture);
        if (TableStatement().Match(statement) is not { Success: true } about) return null;

        var table = about.Groups[2].Value;
        if (about.Groups[1].Value == "COPY") _counts[table] = 0;
        else _columns[table] = [.. ColumnLine().Matches(statement).Select(column => (column.Groups[1].Value, column.Groups[2].Value))];
        return table;
    }

    [GeneratedRegex(@"\\([0-3][0-7]{2}|.)", RegexOptions.Singleline)]
    private static partial Regex Escape();

    [GeneratedRegex(@"^(CREATE TABLE|COPY) .*\.""?(\w+)""? \(")]
    private static partial Regex TableStatement();

    [GeneratedRegex(@"^ {4}(?!CONSTRAINT )""?(\w+)""? (\w+)", RegexOptions.Multiline)]
    private static partial Regex ColumnLine();

    [GeneratedRegex(@"^SELECT pg_catalog\.setval\('.*\.journal_ordering_seq\d*', (\d+),")]
    private static partial Regex JournalCounter();
}
