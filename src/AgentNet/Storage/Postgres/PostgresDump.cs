using System.Text;
using System.Text.RegularExpressions;
using Npgsql;

namespace AgentNet.Storage.Postgres;

/// <summary>
/// A file that pg_dump has written. Those of earlier releases contain the whole database. pg_restore only turns the file into SQL: it could not
/// restore to a schema with another name, and its own settings fail on servers that are older than itself.
/// </summary>
internal sealed partial class PostgresDump(string file)
{
    // Owners, grants, policies, triggers and the like refer to roles and functions that another server may lack.
    private static readonly string[] PartsOfTables = ["TABLE DATA", "SEQUENCE", "SEQUENCE OWNED BY", "SEQUENCE SET", "DEFAULT", "CONSTRAINT", "INDEX"];

    private readonly List<Entry> _entries = ReadEntries(file);

    /// <summary>The schemas that contain a store.</summary>
    public List<string> FindSchemas() =>
    [
        .. _entries.Where(entry => entry.Kind == "TABLE" && entry.Text.Contains(" descriptors "))
            .Select(entry => entry.Text[..entry.Text.IndexOf(" descriptors ", StringComparison.Ordinal)])
            .Where(schema => PostgresCatalog.FirstTables.All(table => _entries.Exists(entry => entry.IsTable(schema, table)))),
    ];

    /// <summary>Creates and fills the tables of the store that the file has in this schema. They go to the current schema of the connection.</summary>
    public void Restore(string schema, NpgsqlConnection connection) => ReadScript(schema, ListTables(schema), script => Run(script, schema, connection));

    /// <summary>Reads the statements that create and fill these tables.</summary>
    /// <param name="useRow">Gets the lines that follow a COPY, with one character for each byte.</param>
    public void Read(string schema, IReadOnlyCollection<string> tables, Action<string> useStatement, Action<string> useRow) =>
        ReadScript(schema, tables, script =>
        {
            while (ReadStatement(script) is { } statement)
            {
                useStatement(statement);
                if (!statement.StartsWith("COPY ", StringComparison.Ordinal)) continue;

                while (script.ReadLine() is { } row && row != @"\.") useRow(row);
            }
        });

    /// <summary>Returns the encoding of the rows, if this statement sets it.</summary>
    public static string? FindEncoding(string statement) => EncodingSetting().Match(statement) is { Success: true } setting ? setting.Groups[1].Value : null;

    /// <summary>Returns the tables of the store in this schema. The file may lack some.</summary>
    public HashSet<string> ListTables(string schema)
    {
        // A later release may have tables that this one does not know.
        var tables = Tables.Names.ToHashSet();
        ReadScript(schema, ["settings"], script =>
        {
            while (script.ReadLine() is { } line)
            {
                if (line.StartsWith(PostgresSchema.TableSetting, StringComparison.Ordinal))
                    tables.Add(line.Split('\t')[0][PostgresSchema.TableSetting.Length..]);
            }
        });
        return tables;
    }

    private static void Run(StreamReader script, string schema, NpgsqlConnection connection)
    {
        var qualifier = new Regex($@"(?<![\w.""])({Regex.Escape(schema)}|{Regex.Escape(new SqlName(schema).ToString())})\.");
        var encoding = "UTF8";
        while (ReadStatement(script) is { } statement)
        {
            encoding = FindEncoding(statement) ?? encoding;
            if (AnySetting().IsMatch(statement)) continue;

            var sql = qualifier.Replace(statement, "");
            if (sql.StartsWith("COPY ", StringComparison.Ordinal))
            {
                CopyRows(script, $"{sql.TrimEnd(';')} (ENCODING '{encoding}')", connection);
                continue;
            }

            using var command = new NpgsqlCommand(sql, connection);
            command.ExecuteNonQuery();
        }
    }

    /// <summary>Returns null at the end of the script. Lines with a backslash are commands of psql.</summary>
    private static string? ReadStatement(StreamReader script)
    {
        var statement = new StringBuilder();
        while (script.ReadLine() is { } line)
        {
            if (line is "" or ['-', '-', ..] or ['\\', ..]) continue;

            statement.AppendLine(ToText(line));
            if (line.EndsWith(';')) return statement.ToString().TrimEnd();
        }

        return null;
    }

    private static void CopyRows(StreamReader script, string sql, NpgsqlConnection connection)
    {
        using var rows = (StreamWriter)connection.BeginTextImport(sql);
        while (script.ReadLine() is { } row && row != @"\.")
        {
            rows.BaseStream.Write(PostgresTools.OutputEncoding.GetBytes(row));
            rows.BaseStream.WriteByte((byte)'\n');
        }
    }

    private static string ToText(string output) => Encoding.UTF8.GetString(PostgresTools.OutputEncoding.GetBytes(output));

    private static List<Entry> ReadEntries(string file)
    {
        var list = "";
        PostgresTools.Restore(["--list", "--verbose", file], output => list = ToText(output.ReadToEnd()));
        return
        [
            .. EntryLines().Matches(list).Select(entry => new Entry(
                entry.Groups["Id"].Value,
                entry.Groups["Kind"].Value,
                entry.Groups["Text"].Value,
                [.. entry.Groups["Need"].Captures.Select(need => need.Value)])),
        ];
    }

    /// <summary>Reads the SQL for these tables, with their rows, keys and indexes.</summary>
    private void ReadScript(string schema, IReadOnlyCollection<string> tables, Action<StreamReader> read)
    {
        // Each entry comes after those that it needs.
        var chosen = new List<string>();
        foreach (var entry in _entries)
        {
            var isPart = PartsOfTables.Contains(entry.Kind) && entry.Needs.Any(chosen.Contains);
            if (isPart || tables.Any(table => entry.IsTable(schema, table))) chosen.Add(entry.Id);
        }

        var list = Path.GetTempFileName();
        try
        {
            File.WriteAllLines(list, chosen);
            PostgresTools.Restore(["--no-owner", $"--use-list={list}", "--file=-", file], read);
        }
        finally
        {
            File.Delete(list);
        }
    }

    [GeneratedRegex(@"^(SET |SELECT pg_catalog\.set_config\()")]
    private static partial Regex AnySetting();

    [GeneratedRegex(@"^SET client_encoding = '(\w+)';")]
    private static partial Regex EncodingSetting();

    [GeneratedRegex(
        @"^(?<Id>\d+); \d+ \d+ (?<Kind>TABLE DATA|TABLE ATTACH|SEQUENCE OWNED BY|SEQUENCE SET|DEFAULT ACL|INDEX ATTACH|\S+) (?<Text>.*)"
        + @"(\n;\s+depends on:( (?<Need>\d+))+)?",
        RegexOptions.Multiline | RegexOptions.ExplicitCapture)]
    private static partial Regex EntryLines();

    /// <param name="Text">The schema, the name and the owner, separated by spaces.</param>
    /// <param name="Needs">The ids of the entries that it depends on.</param>
    private sealed record Entry(string Id, string Kind, string Text, string[] Needs)
    {
        public bool IsTable(string schema, string table) => Kind == "TABLE" && Text.StartsWith($"{schema} {table} ", StringComparison.Ordinal);
    }
}
