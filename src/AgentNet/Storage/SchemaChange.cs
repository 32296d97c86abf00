namespace AgentNet.Storage;

/// <summary>One statement of a step of the schema. It adds a table, an index or a column, see <see cref="Tables"/>.</summary>
/// <param name="Relation">The name of the table or index that it creates, or of the table that gets the column.</param>
/// <param name="Column">The column that it adds; null if it creates a table or an index.</param>
/// <param name="Sql">The statement for SQLite.</param>
internal sealed record SchemaChange(string Relation, string? Column, string Sql)
{
    private const string FullIdentity = "REPLICA IDENTITY FULL";

    public bool CreatesTable => Sql.StartsWith("CREATE TABLE", StringComparison.Ordinal);

    public bool CreatesIndex => Column is null && !CreatesTable && !SetsIdentity;

    public bool SetsIdentity => Sql.EndsWith(FullIdentity, StringComparison.Ordinal);

    /// <summary>The existing table that PostgreSQL locks for this change; null if it creates one.</summary>
    public string? LockedTable => CreatesTable ? null : CreatesIndex ? Sql.Split(" ON ")[1].Split('(')[0].Trim() : Relation;

    /// <summary>The table of an index that is not unique; null for other changes.</summary>
    public string? IndexedTable =>
        Sql.StartsWith("CREATE INDEX", StringComparison.Ordinal) ? Sql.Split([' ', '\r', '\n', '('], StringSplitOptions.RemoveEmptyEntries)[7] : null;

    /// <summary>Reads the statements of a step. Each ends with a semicolon, and comments begin with two hyphens.</summary>
    /// <exception cref="FormatException">A statement does something else than add a table, an index or a column.</exception>
    public static List<SchemaChange> Parse(string script)
    {
        // Every node does this at its start, where regular expressions would take longer than the check of the tables.
        var code = string.Join('\n', script.Split('\n').Select(line => line.Split("--")[0]));
        return [.. code.Split(';', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries).Select(ParseStatement)];
    }

    /// <summary>Under a publication, PostgreSQL refuses to delete from a table that has neither a primary key nor this.</summary>
    public static SchemaChange IdentifyRowsOf(string table) => new(table, null, $"ALTER TABLE {table} {FullIdentity}");

    public Statement ToSqlite() => Statement.Create(Sql, [], [], isCondition: false);

    public Statement ToPostgres() => Statement.Create(Sql.Replace("INTEGER", "BIGINT").Replace("BLOB", "BYTEA"), [], [], isCondition: false);

    private static SchemaChange ParseStatement(string sql) => sql.Split([' ', '\r', '\n', '('], StringSplitOptions.RemoveEmptyEntries) switch
    {
        ["CREATE", "TABLE" or "INDEX", "IF", "NOT", "EXISTS", var name, ..] => new(name, null, sql),
        ["CREATE", "UNIQUE", "INDEX", "IF", "NOT", "EXISTS", var name, ..] => new(name, null, sql),
        ["ALTER", "TABLE", var table, "ADD", "COLUMN", var column, ..] => new(table, column, sql),
        _ => throw new FormatException(
            $"A step of the schema may contain only CREATE TABLE IF NOT EXISTS, CREATE INDEX IF NOT EXISTS and ALTER TABLE ... ADD COLUMN, and not: {sql}"),
    };
}
